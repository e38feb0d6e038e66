import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest

import simnode
from simnode._program import Child, find_program

linux = pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")


def script(name, text):
    Path(name).write_text(f"#!/bin/sh\n{text}\n")
    Path(name).chmod(0o755)
    return Path(name)


def descendants(pid):
    parents = {}
    for entry in filter(str.isdigit, os.listdir("/proc")):
        if state := status(entry):
            parents[int(entry)] = int(state[1])
    found = [pid]
    for each in found:
        found += [child for child, parent in parents.items() if parent == each]
    return found[1:]


def status(pid):
    """Returns the state and parent of a process, or None if it has ended."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return None
    return None if fields[0] == "Z" else fields[:2]


def wait_gone(pids):
    deadline = time.monotonic() + 60
    while left := [pid for pid in pids if status(pid)]:
        if time.monotonic() > deadline:
            for pid in left:
                os.kill(pid, signal.SIGKILL)
            pytest.fail(f"processes {left} were left")
        time.sleep(0.01)


def python(call):
    """Starts Python with a call that prints a line whenever its simulation has advanced."""
    code = (
        "import os, signal, sys, simnode\n"
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        "def tell(p): (p.now_s or p.runs) and print('running', flush=True)\n"
    )
    return subprocess.Popen(
        [sys.executable, "-c", code + call],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        env={**os.environ, "TMPDIR": os.getcwd()},
    )


@pytest.fixture
def site(tmp_path, monkeypatch):
    """Stands in for the site-packages of an environment that has the pure wheel."""
    site = tmp_path / "env" / "lib" / "site-packages"
    (site / "simnode-1.0.dist-info").mkdir(parents=True)
    record(site, "simnode/__init__.py")
    monkeypatch.setattr("simnode._program._SITE", str(site))
    return site


def record(site, path):
    with open(site / "simnode-1.0.dist-info" / "RECORD", "a") as file:
        file.write(f"{path},,\n")


@pytest.mark.parametrize("scripts", ["../../bin", "bin"], ids=["environment", "target"])
def test_the_program_of_the_wheel_precedes_only_the_path(monkeypatch, program, site, scripts):
    own, on_path = script("own", ""), script("simnode", "")
    monkeypatch.setenv("PATH", os.getcwd())
    (site / scripts).mkdir()
    bundled = script((site / scripts / "simnode").resolve(), "")
    record(site, "../../bin/simnode")
    assert find_program(own) == str(own.absolute())
    assert find_program() == program
    monkeypatch.delenv("SIMNODE")
    assert find_program() == str(bundled)
    bundled.unlink()
    assert find_program() == str(on_path.absolute())


def test_the_argument_precedes_the_variable_and_the_path(monkeypatch, program, site):
    own, on_path = script("own", ""), script("simnode", "")
    monkeypatch.setenv("PATH", os.getcwd())
    (site / "../../bin").mkdir()
    script(site / "../../bin/simnode", "")  # The pure wheel has not installed this one.
    assert find_program(own) == str(own.absolute())
    assert find_program() == program
    monkeypatch.delenv("SIMNODE")
    assert find_program() == str(on_path.absolute())
    on_path.unlink()
    with pytest.raises(simnode.ProgramNotFoundError, match=r"not on the PATH.*wheel.*program="):
        simnode.run("queue-mm1")
    monkeypatch.setenv("SIMNODE", "./gone")
    with pytest.raises(simnode.ProgramNotFoundError, match=r"variable SIMNODE\) does not exist"):
        simnode.run("queue-mm1")


def test_what_a_model_prints_is_passed_on(capsys, program):
    noisy = script("noisy", f'printf "{{ a"; seq 1000 >&2; exec "{program}" "$@"')
    assert simnode.run("queue-mm1", program=noisy).digest == simnode.run("queue-mm1").digest
    assert capsys.readouterr() == ("{ a", "".join(f"{n}\n" for n in range(1, 1001)))


def test_a_wrapper_that_loses_the_lifeline_is_told_so(program):
    wrapper = script("wrapper", f'SIMNODE_PARENT_PIPE=999 exec "{program}" "$@"')
    with pytest.raises(simnode.UsageError, match="not an inherited pipe"):
        simnode.run("queue-mm1", program=wrapper)


@pytest.mark.parametrize(
    ("text", "kind", "message"),
    [
        ("echo {}", simnode.RunError, "printed no summary"),
        ("kill -9 $$", simnode.RunError, "killed by signal 9"),
        ("echo 'goroutine 1 [running]:' >&2; exit 2", simnode.RunError, "goroutine 1"),
        ("echo the disk hangs >&2; exit 74", simnode.StorageError, "^the disk hangs$"),
        ("exit 75", simnode.StoppedError, "exit code 75"),
    ],
)
def test_each_ending_has_its_error(text, kind, message):
    with pytest.raises(kind, match=message):
        simnode.run("queue-mm1", program=script("odd", text))


@linux
@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGINT])
@pytest.mark.parametrize(
    "call",
    [
        "simnode.run('queue-mm1', set={'pace': 1}, progress=tell)",
        "simnode.run('queue-mm1', set={'pace': 1}, nodes=2, progress=tell)",
        "simnode.sweep('queue-mm1', replications=10**6, workers=1, progress=tell)",
    ],
    ids=["run", "nodes", "sweep"],
)
def test_no_child_is_left(call, how):
    with python(call) as parent:
        assert parent.stdout.readline() == "running\n"
        children = descendants(parent.pid)
        parent.send_signal(how)
        assert children
        wait_gone([parent.pid, *children])
        assert ("KeyboardInterrupt" in parent.stderr.read()) == (how == signal.SIGINT)


@linux
def test_a_fork_of_python_does_not_keep_the_program_alive():
    call = (
        "def fork(p):\n"
        "    if p.now_s:\n"
        "        print(os.fork() or os._exit(len(sys.stdin.read())), flush=True)\n"
        "        signal.pause()\n"
        "simnode.run('queue-mm1', set={'pace': 1}, progress=fork)"
    )
    with python(call) as parent:
        fork = int(parent.stdout.readline())
        (child,) = set(descendants(parent.pid)) - {fork}
        parent.kill()
        wait_gone([child])
        assert status(fork)
    wait_gone([fork])


@linux
def test_a_second_interrupt_kills_a_program_that_does_not_stop():
    script(
        "stuck",
        """echo '{"progress":{"done":0,"text":"","runs":1}}' >&2
        head -c 1 /proc/self/fd/$SIMNODE_PARENT_PIPE >/dev/null
        echo '{"notice":"stopping"}' >&2
        sleep 600""",
    )
    with python("simnode.run('any', program='./stuck', progress=tell)") as parent:
        assert parent.stdout.readline() == "running\n"
        parent.send_signal(signal.SIGINT)
        assert parent.stderr.readline() == "stopping\n"
        children = descendants(parent.pid)
        parent.send_signal(signal.SIGINT)
        wait_gone([parent.pid, *children])


def test_a_child_outlives_the_thread_that_started_it(program):
    started = []
    command = [program, "run", "queue-mm1", "--pace=1", "--progress-json", "--record=off"]
    thread = threading.Thread(target=lambda: started.append(Child(command, stderr=subprocess.PIPE)))
    thread.start()
    thread.join()
    with started[0] as child:
        for _ in range(2):
            assert child.process.stderr.readline().startswith(b'{"progress"')
    assert child.process.returncode == 130
