#!/usr/bin/env bash
# Runs the same schedules on release 0.1.0 and on this version, each as its installed command would, and prints their
# wall times. usage: simulator.sh OLD_JAR [SCHEDULES]   OLD_JAR is examples/target/liveset.jar of that release.
set -euo pipefail
old=$(realpath "${1:?give the liveset.jar of release 0.1.0}")
cd "$(dirname "$0")/.."
[[ -f examples/target/liveset.jar ]] || mvn -q -pl examples -am -DskipTests package
schedules=(simulate --hosts 3 --schedules "${2:-1000}")
echo "0.1.0: $(java -jar "$old" "${schedules[@]}" | tail -n 1)"
echo "this version: $(java -XX:+UseSerialGC -XX:MaxInlineLevel=5 -XX:FreqInlineSize=90 -XX:InlineSmallCode=700 \
    -jar examples/target/liveset.jar "${schedules[@]}" | tail -n 1)"
