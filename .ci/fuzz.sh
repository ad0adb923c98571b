#!/bin/sh
# Fuzzes every decoder for so many rounds of two minutes each (1 by default) and says how often each was executed. What
# is found is kept beside the test, in the resources that end in FuzzTestInputs: commit it, every build runs it.
set -e
cd "$(dirname "$0")/.."
mkdir -p core/codec/target
for round in $(seq "${1:-1}"); do
    for target in packets sections regions areas images requests replies; do
        case $target in requests | replies) module=member test=ClientFuzzTest ;; *) module=codec test=CodecFuzzTest ;; esac
        log=core/codec/target/fuzz-$target-$round.log
        mvn -Pfuzz -pl core/$module -am test -Dtest="$test#$target" -Dsurefire.failIfNoSpecifiedTests=false \
            > "$log" 2>&1 || { tail -40 "$log"; exit 1; }
        echo "$target: $(grep -a -o 'Done [0-9]* runs in [0-9]* second(s)' "$log")"
    done
done
