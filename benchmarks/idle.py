#!/usr/bin/env python3
"""Measures what idle guests cost their host: with libvirtd alone, with Pacemaker's monitors, and with Liveset.

Three machines run in namespaces, each with its own libvirtd. All guests run on alpha, and stay up for the whole run.
Needs root, libvirt, QEMU, strace, iproute2, and resource-agents for Pacemaker. No watchdog device is used.
Exits with 1 if a goal is missed.
"""
import argparse
import collections
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import zipfile
from pathlib import Path

PROJECT = Path(__file__).resolve().parent.parent
MACHINE = PROJECT / "examples/tools/src/main/resources/dev/liveset/tools/lab/machine.sh"
MONITOR = "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain"
HOSTS = ["alpha", "beta", "gamma"]
PARTS = ["floor", "pacemaker", "release", "current"]
# A boot sector that halts.
GUEST = b"\xfa\xf4\xeb\xfd".ljust(510, b"\0") + b"\x55\xaa"
# The procedures of libvirt's remote and QEMU protocols, as libvirtd logs them.
CALL = re.compile(r"virNetServerProgramDispatch:.* prog=(?:536903814|536903815) .*proc=(\d+)")


def arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--vms", type=int, default=50)
    parser.add_argument("--driver", choices=["qemu", "test"], default="qemu", help="test is libvirt's mock driver")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--current", type=Path, default=PROJECT / "examples/target/liveset.jar", metavar="JAR")
    parser.add_argument("--release", type=Path, metavar="JAR", help="built from the git history by default")
    parser.add_argument("--warm", type=int, default=45, help="seconds between the VMs' adoption and the measurement")
    parser.add_argument("--window", type=int, default=60, help="seconds over which CPU time is measured")
    parser.add_argument("--count", type=int, default=60, help="seconds over which calls are counted; 0 for none")
    parser.add_argument("--details", action="store_true", help="also print the busiest threads and the commonest calls")
    parser.add_argument("--inside", type=Path, help=argparse.SUPPRESS)
    return parser.parse_args()


def run(*command, **more):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **more)
    if done.returncode:
        raise OSError(f"{' '.join(map(str, command))[:200]}: {done.stdout.strip()}")
    return done.stdout


def wait_for(what, condition):
    """Returns the condition's first true result. An error means "not yet"."""
    last, end = "", time.monotonic() + 120 + options.vms
    while time.monotonic() < end:
        try:
            if result := condition():
                return result
        except OSError as error:
            last = error
        time.sleep(1)
    sys.exit(f"Timed out waiting for {what}. {last}")


def children(pid):
    return [int(child) for file in Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split()]


def descendant(pid, name):
    for child in children(pid):
        found = child if Path(f"/proc/{child}/comm").read_text().strip() == name else descendant(child, name)
        if found:
            return found
    return None


def cpu_seconds(pid):
    """Includes the children that have ended, such as libvirtd's hooks."""
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def thread_seconds(pid):
    """Returns the CPU time of each living thread, by its id and its name without a number."""
    found = {}
    for task in Path(f"/proc/{pid}/task").iterdir():
        try:
            name = re.sub(r"[-#\d.]+$", "", (task / "comm").read_text().strip())
            found[task.name, name] = int((task / "schedstat").read_text().split()[0]) / 1e9
        except OSError:
            pass  # The thread has just ended.
    return found


def status(pid, key):
    return int(re.search(rf"^{key}:\s+(\d+)", Path(f"/proc/{pid}/status").read_text(), re.M)[1])


def vm_id(number):
    return f"00000000-0000-4000-9000-{number:012x}"


class Machine:
    """A machine of the lab. It ends with this process, which holds its standard input."""

    def __init__(self, name):
        self.name, self.home = name, options.inside / name
        self.id = f"00000000-0000-4000-8000-00000000000{HOSTS.index(name) + 1}"
        path = "system" if options.driver == "qemu" else "default"
        self.uri = f"{options.driver}+unix:///{path}?socket={self.home}/libvirt-sock"
        hook = self.home / "etc/hooks/qemu.d/liveset"
        hook.parent.mkdir(parents=True)
        hook.write_text("#!/bin/sh\n")  # Each daemon replaces it with its own.
        hook.chmod(0o755)
        self.power = subprocess.Popen(["sh", MACHINE, self.home, name, self.id, "cat"], stdin=subprocess.PIPE)

    def await_libvirtd(self):
        wait_for("libvirtd", lambda: self.virsh("version"))
        self.libvirtd = descendant(self.power.pid, "libvirtd")
        # The mock driver forgets its domains when its last connection closes.
        self.session = subprocess.Popen(["virsh", "-qc", self.uri], stdin=subprocess.PIPE,
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def virsh(self, commands):
        return run("virsh", "-qc", self.uri, commands)

    def admin(self, *words):
        run("virt-admin", "-qc", f"libvirtd:///system?socket={self.home}/libvirt-admin-sock", *words)

    def entered(self):
        return ["nsenter", "--mount", "--uts", "--pid", "--target", str(children(self.power.pid)[0])]

    def guests(self):
        return len(re.findall(r"^vm\d+$", self.virsh("list --name --state-running"), re.M))


def start_guests(machine):
    (shared / "images").mkdir(parents=True)
    (shared / "originals").mkdir()
    for number in numbers:
        image, definition = shared / f"images/{number}", shared / f"originals/{vm_id(number)}.xml"
        image.write_bytes(GUEST.ljust(1 << 20, b"\0"))
        definition.write_text(f"""<domain type='{options.driver}'>
  <name>vm{number}</name>
  <uuid>{vm_id(number)}</uuid>
  <memory unit='MiB'>16</memory>
  <os><type>hvm</type></os>
  <devices>
    <disk type='file'><driver type='raw' cache='none'/><source file='{image}'/><target dev='vda' bus='virtio'/></disk>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
""")
    machine.virsh("; ".join(f"define {shared}/originals/{vm_id(n)}.xml; start vm{n}" for n in numbers))
    wait_for("the guests", lambda: machine.guests() == options.vms)


def cpu_per_minute(pids, seconds):
    before = {who: (cpu_seconds(pid), thread_seconds(pid)) for who, pid in pids.items()}
    time.sleep(seconds)
    used = {who: (cpu_seconds(pid) - before[who][0]) * 60 / seconds for who, pid in pids.items()}
    for who, pid in pids.items() if options.details else ():
        threads = collections.Counter()
        for thread, now in thread_seconds(pid).items():
            threads[thread[1]] += (now - before[who][1].get(thread, 0)) * 60 / seconds
        print(f"  {who}: {used[who]:.2f} s;", ", ".join(f"{name} {took:.2f}" for name, took in threads.most_common(12)))
    return used


def floor():
    return {"cpu": cpu_per_minute({"libvirtd": alpha.libvirtd}, min(10, options.window))["libvirtd"]}


def pacemaker():
    """Times the monitor of up to 50 VMs, and scales that to six monitors a minute for each VM.

    That leaves out Pacemaker's daemons, and the updates of utilization, which need them.
    """
    sample = numbers[:50]
    settings = {"OCF_ROOT": "/usr/lib/ocf", "OCF_RESKEY_hypervisor": alpha.uri, "OCF_RESKEY_CRM_meta_interval": "10000",
                "HA_RSCTMP": str(options.inside), "PATH": os.environ["PATH"]}
    settings.update({f"OCF_RESKEY_autoset_utilization_{what}": "false" for what in ["cpu", "host_memory", "hv_memory"]})

    def monitor_all():
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) + cpu_seconds(alpha.libvirtd)
        for number in sample:
            run(MONITOR, "monitor", env={**settings, "OCF_RESKEY_config": f"{shared}/originals/{vm_id(number)}.xml"})
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) + cpu_seconds(alpha.libvirtd) - before

    return {"cpu": min(monitor_all(), monitor_all()) / len(sample) * options.vms * 6}


def count_calls(daemons):
    """Counting costs time, so it comes after the CPU time. strace slows a daemon down, so a busy one may show fewer."""
    log = options.inside / "calls"
    log.write_text("")
    alpha.admin("daemon-log-outputs", f"1:file:{log}")
    alpha.admin("daemon-log-filters", "1:rpc.netserverprogram 4:*")
    begun = time.monotonic()
    traces = {who: Path(tempfile.mkdtemp(dir=options.inside)) for who in daemons}
    tracers = [subprocess.Popen(["strace", "-qq", "-ff", "-y", "-s0", "-e", "trace=%file,%desc", "-o", traces[who] / "t",
                                 "-p", str(pid)], stderr=subprocess.DEVNULL) for who, pid in daemons.items()]
    time.sleep(options.count)
    for tracer in tracers:
        tracer.send_signal(signal.SIGINT)
    for tracer in tracers:
        tracer.wait()
    alpha.admin("daemon-log-filters", "4:*")
    procedures = collections.Counter(CALL.findall(log.read_text(errors="replace")))
    figures = {"libvirt": sum(procedures.values()) * 60 / (time.monotonic() - begun)}
    if options.details:
        print("  calls to libvirt, by procedure:", procedures.most_common(14))
    for who, trace in traces.items():
        calls = collections.Counter()
        for file in trace.iterdir():
            for line in file.read_text(errors="replace").splitlines():
                if path := re.search(re.escape(str(shared)) + r'/?([^">]*)', line):
                    calls[line.split("(")[0] + " " + re.sub(r"[0-9a-f-]{16,}|\d+", "*", path[1])] += 1
        figures[who + " share"] = sum(calls.values()) * 60 / options.count
        if options.details:
            print(f"  calls of the {who} on the share:", calls.most_common(30))
    if not all(figures.values()):
        sys.exit("libvirtd's log or strace has shown no calls.")
    return figures


def slowest_mirror(part):
    """Edits five idle guests in a way for which the daemon gets no event, and returns the longest wait for the file."""
    waits = []
    for number in numbers[:5]:
        alpha.virsh(f"desc vm{number} --config edited-for-{part}")
        begun = time.monotonic()
        while f"edited-for-{part}" not in (shared / part / f"{vm_id(number)}.xml").read_text():
            if time.monotonic() - begun > 60:
                sys.exit("An edit was not mirrored.")
            time.sleep(0.01)
        waits.append(time.monotonic() - begun)
    return max(waits)


def liveset(part, jar):
    """Runs a new pool with the JVM options of the jar's own unit, and has it adopt the guests."""
    with zipfile.ZipFile(jar) as archive:
        unit = archive.read(next(name for name in archive.namelist() if name.endswith("/liveset.service"))).decode()
    flags = re.search(r"^ExecStart=.* java (.*) -jar ", unit, re.M)[1].split()
    flags = [flag for flag in flags if not flag.startswith("-XX:SharedArchiveFile")]
    shutil.copytree(shared / "originals", shared / part)
    pool = (f"pool = Idle\ngeneration = 5d1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7{PARTS.index(part)}\ntimings = balanced\n"
            f"statefile = {shared}/{part}.statefile\nvms = {2 * options.vms + 16}\n"
            + "".join(f"host.{it.name} = {it.id} 127.0.0.{n + 1}:21694\n" for n, it in enumerate(machines)))
    (options.inside / "pool.conf").write_text(pool)

    def command(*words):
        return run("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-jar", jar, *words)

    def ask(*words):
        return command(*words, "--state-dir", alpha.home / part)

    command("format", "--pool", options.inside / "pool.conf")
    pids = []
    for machine in machines:
        config = machine.home / f"{part}.conf"
        config.write_text(f"{pool}domains = {shared / part}\nmemory = 64 GiB\nlibvirt = {machine.uri}\n"
                          f"state-dir = {machine.home / part}\n")
        with open(machine.home / f"{part}.log", "w") as log:
            entry = subprocess.Popen([*machine.entered(), "setsid", "java", *flags, "-jar", jar, "host", "--config", config],
                                     stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        pids.append(wait_for("a daemon", lambda: descendant(entry.pid, "java")))
    wait_for("the pool", lambda: re.search(r"liveset alpha beta gamma", (alpha.home / f"{part}.log").read_text()))
    wait_for("HA", lambda: ask("ha", "on"))
    export = options.inside / "export"
    export.write_text("".join(f"{vm_id(n)} memory=16 protection=restart prefer=alpha to-run=yes name=vm{n}\n" for n in numbers))
    wait_for("the import", lambda: ask("vm", "import", export))
    wait_for("the guests' adoption", lambda: len(list((shared / part).glob("*.home"))) == options.vms)
    time.sleep(options.warm)

    used = cpu_per_minute({"host": pids[0], "libvirtd": alpha.libvirtd, "empty host": pids[1],
                           "its libvirtd": machines[1].libvirtd}, options.window)
    figures = {"cpu": used["host"] + used["libvirtd"], "daemon": used["host"],
               "empty cpu": used["empty host"] + used["its libvirtd"],
               "threads": status(pids[0], "Threads"), "resident": status(pids[0], "VmRSS") / 1024}
    if options.count:
        figures.update(count_calls({"host": pids[0], "empty host": pids[1]}))
    if options.driver == "qemu":
        figures["mirror"] = slowest_mirror(part)
    listed = ask("vm", "list")
    if len(re.findall(r"\brunning\b.*\balpha\b", listed)) != options.vms or alpha.guests() != options.vms:
        sys.exit(f"The pool does not run all guests on alpha:\n{listed}")
    for pid in pids:
        os.killpg(pid, signal.SIGKILL)  # A stop would move the guests.
    return figures


def report(results):
    rows = [("cpu", "CPU seconds, with libvirtd", 2), ("daemon", "Of that, the daemon", 2),
            ("empty cpu", "CPU seconds of a host without guests", 2), ("libvirt", "Calls to libvirt", 0),
            ("host share", "System calls on the share", 0), ("empty host share", "The same without guests", 0),
            ("threads", "Threads", 0), ("resident", "Resident, MiB", 0), ("mirror", "Seconds to mirror an edit", 2)]
    print(f"\n| {options.vms} VMs on {options.driver}, per minute | " + " | ".join(results) + " |")
    print("|---" * (len(results) + 1) + "|")
    for key, title, digits in rows:
        if any(key in figures for figures in results.values()):
            cells = [f"{figures[key]:,.{digits}f}" if key in figures else "" for figures in results.values()]
            print(f"| {title} | " + " | ".join(cells) + " |")

    current = results.get("current", {})
    for part in ["release", "pacemaker"]:
        for key in ["cpu", "empty cpu"]:
            if key in current and results.get(part, {}).get(key):
                current[f"{key} / {part}"] = current[key] / results[part][key]
                print(f"{key} / {part}: {current[f'{key} / {part}']:.2f}")
    # The goals are for 50 VMs.
    goals = {"cpu / pacemaker": 0.3, "libvirt": 10_000, "host share": 15_000, "empty host share": 5_000}
    missed = [key for key, most in goals.items() if options.vms == 50 and current.get(key, 0) > most]
    if missed:
        sys.exit("Above the goal: " + ", ".join(missed))


options = arguments()
os.environ["PATH"] += ":/usr/sbin"
if not options.inside:
    needed = ["java", "libvirtd", "virsh", "virt-admin", "qemu-system-x86_64", "strace", "ip", "unshare", "nsenter"]
    missing = [tool for tool in needed + [MONITOR] * ("pacemaker" in options.parts) if not shutil.which(tool)]
    if missing or os.geteuid():
        sys.exit("This benchmark needs " + ", ".join(missing or ["root"]) + ".")
    built = []
    if "release" in options.parts and not options.release:
        built = ["--release", subprocess.check_output([PROJECT / ".ci/released-jar"], text=True).strip()]
    with tempfile.TemporaryDirectory() as work:
        code = subprocess.call(["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                                sys.executable, "-u", __file__, *sys.argv[1:], *built, "--inside", work])
    sys.exit(code)

run("ip", "link", "set", "lo", "up")
shared, numbers = options.inside / "shared", range(1, options.vms + 1)
machines = [Machine(name) for name in HOSTS]
for each in machines:
    each.await_libvirtd()
alpha = machines[0]
start_guests(alpha)
measurements = {"floor": floor, "pacemaker": pacemaker, "release": lambda: liveset("release", options.release.resolve()),
                "current": lambda: liveset("current", options.current.resolve())}
measured = {}
for name in options.parts:
    print(f"Measuring {name}...")
    measured[name] = measurements[name]()
report(measured)
