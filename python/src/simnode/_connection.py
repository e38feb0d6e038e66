"""The stream to a `simnode serve` process. Package cli/internal/lockstep defines the protocol."""

from __future__ import annotations

import collections
import contextlib
import errno
import io
import itertools
import json
import logging
import os
import struct
import subprocess
import sys
import threading
import time
import weakref
from typing import Any, NoReturn, cast

from ._cleanup import Cleanup
from ._errors import InputError, RunError, SimnodeError, UsageError, exit_error
from ._failure import worded
from ._program import Child, StrPath, find_program

_log = logging.getLogger("simnode")

PROTOCOL = 1
ERROR, CALL, STEP, RESET, ECHO = range(5)
HEADER = struct.Struct("<II")

_GREETING = b"\0simnode serve "
_MAX_REQUEST = 64 << 20
# An empty pipe takes this many bytes at once, so that no interrupt can cut them in two.
_WHOLE_WRITE = 4096
# The program speaks up after 10 s without progress, so silence beyond that is worth a warning.
_SECONDS_OF_SILENCE = 30.0

_encode = json.JSONEncoder(separators=(",", ":")).encode


def frame(kind: int, body: bytes) -> bytes:
    """Return a request."""
    if len(body) > _MAX_REQUEST:
        size, most = len(body) >> 20, _MAX_REQUEST >> 20
        raise UsageError(f"the request is too large: {size} MiB, but the limit is {most}")
    return HEADER.pack(len(body), kind) + body


def _widen(pipe: io.FileIO) -> int:
    """Let a pipe take most frames at once, where the system allows that. Return its capacity."""
    if sys.platform == "linux":
        import fcntl

        with contextlib.suppress(OSError):
            return fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, 1 << 18)
    return _WHOLE_WRITE


class Connection:
    """A process that hosts runs. It ends when this object is collected. Threads take turns."""

    def __init__(self, program: str, timeout: float | None, sharing_key: object = None) -> None:
        self.program = program
        self._sharing_key = sharing_key
        self.requests = 0
        """The number of requests so far. While it is unchanged, no run has advanced."""
        self.ended: SimnodeError | None = None
        self.dropped: collections.deque[int] = collections.deque()
        """Objects that the next call releases. A cleanup cannot use the stream itself."""
        self.numbers = itertools.count(1)
        self._lock = threading.Lock()
        # Set from the start of a request until all of its reply has been read.
        self._pending = True
        self._writer: threading.Thread | None = None
        self._listener = _Listener()
        try:
            pipe, stderr = subprocess.PIPE, self._listener.pipe
            command = [program, "serve"]
            self._child = Child(command, stdin=pipe, stdout=pipe, stderr=stderr, bufsize=0)
        finally:
            os.close(self._listener.pipe)
        self.pid = self._child.process.pid
        self._in = cast(io.FileIO, self._child.process.stdout)
        self._out = cast(io.FileIO, self._child.process.stdin)
        _widen(self._in)
        self._whole_write = _widen(self._out)
        ref = weakref.ref(self)
        _connections.add(ref)
        Cleanup(self, _connections.discard, ref)
        watch = (ref, self._listener, timeout)
        threading.Thread(target=_watch, args=watch, name="simnode watch", daemon=True).start()
        try:
            self._greet()
        except BaseException:
            self._child.kill()
            raise
        self._pending = False

    def _greet(self) -> None:
        seen = b""
        while b"\n" not in seen.partition(_GREETING)[2]:
            if len(seen) > 1 << 20 or not (more := self._in.read(4096)):
                self._lose("did not start serving: is it a recent simnode, or built on cli.Main?")
            seen += more
        printed, _, version = seen.partition(_GREETING)
        print(printed.decode(errors="replace"), end="", file=sys.stderr)
        if version != b"%d\n" % PROTOCOL:
            raise RunError(
                f"{self.program} speaks version {version.decode(errors='replace').strip()} of the "
                f"protocol, but this package speaks version {PROTOCOL}: "
                "install both from the same release"
            )

    def call(
        self, name: str, arrays: bytes = b"", /, **arguments: object
    ) -> tuple[dict[str, Any], memoryview]:
        """Make a call, optionally followed by arrays. Return the reply and its array bytes."""
        arguments["call"] = name
        if self.dropped:
            with self._lock:
                arguments["release"] = [self.dropped.popleft() for _ in range(len(self.dropped))]
        reply = self.exchange(frame(CALL, _encode(arguments).encode() + arrays))
        end = 16 + int.from_bytes(reply[8:16], "little")
        return json.loads(reply[16:end].decode()), memoryview(reply)[end:]

    def exchange(self, request: bytes | bytearray, into: bytearray | None = None) -> bytearray:
        """Return the reply to a request, with its header: in `into`, if that has its size."""
        with self._lock:
            try:
                if self._pending:
                    self._resynchronize()
                self.requests += 1
                self._pending = True
                if len(request) <= self._whole_write:
                    self._write(request)
                else:
                    self._write_apart(bytes(request))
                if into is None:
                    into = self._complete(self._in.read(_WHOLE_WRITE))
                elif (got := self._in.readinto(into)) != len(into) or into[4] == ERROR:
                    reply = self._complete(bytes(into[:got]))
                    if reply[4] == ERROR:
                        into = reply
                    else:
                        into[:] = reply
                self._pending = False
            except KeyboardInterrupt:
                self._interrupt()
                raise
            except BrokenPipeError:
                self._lose("has ended")
        if into[4] == ERROR:
            failure = json.loads(into[HEADER.size :])
            if "refused" in failure:
                raise InputError(failure["message"], failure["refused"])
            kind = type(exit_error("", failure["code"], ""))
            raise kind(worded(failure))._about(failure.get("problems", ()))
        return into

    def _write(self, request: bytes | bytearray) -> None:
        try:
            self._out.write(request)
        except OSError as error:
            if error.errno == errno.EINVAL:  # Windows says so of a pipe whose reader has gone.
                raise BrokenPipeError from error
            raise

    def _write_apart(self, request: bytes) -> None:
        """Write on a thread that signals do not reach."""

        def write(out: io.FileIO = self._out) -> None:
            rest = memoryview(request)
            with contextlib.suppress(OSError, ValueError):  # The reader sees the end too.
                while rest:
                    rest = rest[out.write(rest) :]

        self._writer = threading.Thread(target=write, name="simnode write", daemon=True)
        self._writer.start()

    def _complete(self, start: bytes) -> bytearray:
        """Read the rest of a reply."""
        while len(start) < HEADER.size:
            start += self._in.read(HEADER.size - len(start)) or self._lose("has ended")
        size, kind = HEADER.unpack_from(start)
        if kind > ECHO or size > 1 << 30 or len(start) > HEADER.size + size:
            self._lose(f"wrote {start[:40]!r} instead of a reply")
        reply = bytearray(HEADER.size + size)
        reply[: len(start)] = start
        rest = memoryview(reply)[len(start) :]
        while rest:
            rest = rest[self._in.readinto(rest) or self._lose("has ended") :]
        return reply

    def _resynchronize(self) -> None:
        """Interrupt the last request, and skip what is left of its reply."""
        if self.ended:
            raise type(self.ended)(self.ended.message, self.ended.exit_code)
        if self._writer is not None and self._writer.ident is not None:
            self._writer.join()
        mark, seen = frame(ECHO, os.urandom(16)), b""
        self._write(mark)
        while not seen.endswith(mark):
            seen = seen[-len(mark) :] + (self._in.read(1 << 16) or self._lose("has ended"))
        self._pending = False

    def _interrupt(self) -> None:
        slow = threading.Timer(1.5, _log.warning, ["interrupt again to kill %s", self.program])
        slow.daemon = True
        try:
            slow.start()
            with contextlib.suppress(SimnodeError, BrokenPipeError):
                self._resynchronize()
        except KeyboardInterrupt:
            self._abort("was killed by a second interrupt")
        finally:
            slow.cancel()

    def _abort(self, reason: str) -> None:
        self._pending = True
        self.ended = RunError(f"{self.program} {reason}, and all its runs are lost")
        self._child.kill()

    def _lose(self, what: str) -> NoReturn:
        """Raise the error that explains why the stream has ended."""
        if not self.ended:
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._child.process.wait(1)
            self._child.kill()
            code = self._child.process.wait()
            text = f"{self.program} {what}\n{self._listener.last_words()}"
            self.ended = RunError(exit_error(self.program, code, text).message, code)
        self._pending = True
        raise type(self.ended)(self.ended.message, self.ended.exit_code) from None

    def share(self) -> None:
        """Let later simulations use this process, if `connect` was asked for a shared one."""
        if self._sharing_key is not None:
            _shared[self._sharing_key] = weakref.ref(self)

    def close(self) -> None:
        """End the process."""
        self._pending, self.ended = True, UsageError("the simulation is closed")
        self._child.close()
        self._listener.last_words()


class Handle:
    """The number of an object in the program, which is released with this one."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self.number = next(connection.numbers)
        Cleanup(self, connection.dropped.append, self.number)


class _Listener:
    """Passes the program's standard error on, and keeps its last lines."""

    def __init__(self) -> None:
        self.heard = 0
        self.over = threading.Event()
        self._lines: collections.deque[str] = collections.deque(maxlen=10)
        self._crash: list[str] = []
        source, self.pipe = os.pipe()
        threading.Thread(target=self._run, args=[source], name="simnode log", daemon=True).start()

    def _run(self, source: int) -> None:
        with open(source, "rb") as lines:
            for data in lines:
                line = data.decode(errors="replace")
                self.heard += 1
                self._lines.append(line)
                # Of Go's stack traces, the beginning tells most.
                if 0 < len(self._crash) < 20 or line.startswith(("panic: ", "fatal error: ")):
                    self._crash.append(line)
                with contextlib.suppress(OSError, ValueError, AttributeError):
                    sys.stderr.write(line)
        self.over.set()

    def last_words(self) -> str:
        self.over.wait(1)
        return "".join(self._crash or self._lines.copy())


def _watch(ref: weakref.ref[Connection], listener: _Listener, timeout: float | None) -> None:
    """Warn of a request that gets no answer, and kill the program after `timeout`."""
    request, heard, since = -1, 0, 0.0
    while not listener.over.wait(min(1.0, (timeout or 4) / 4)):
        connection = ref()
        if connection is None or connection.ended:
            return
        waited = time.monotonic() - since
        if not connection._pending or connection.requests != request:
            request = connection.requests if connection._pending else -1
            heard, since = listener.heard, time.monotonic()
        elif timeout is not None and waited >= timeout:
            connection._abort(f"was killed after the timeout of {timeout:g} s without an answer")
        elif waited >= _SECONDS_OF_SILENCE and heard == listener.heard:
            heard = -1
            message = "%s (process %d) has spent %.0f s on one request; Ctrl-C interrupts it"
            _log.warning(message, connection.program, connection.pid, waited)
        del connection


_connections: set[weakref.ref[Connection]] = set()
_shared: dict[object, weakref.ref[Connection]] = {}


def connect(program: StrPath | None, shared: bool, timeout: float | None) -> Connection:
    """Return a new process, or an equivalent one whose `share` has been called."""
    if timeout is not None and not (isinstance(timeout, int | float) and timeout > 0):
        raise UsageError(f"timeout= takes a number of seconds above 0, not {timeout!r}")
    path = find_program(program)
    if not shared:
        return Connection(path, timeout)
    key = (path, os.stat(path).st_mtime_ns, os.getcwd(), timeout)
    connection = _shared[key]() if key in _shared else None
    if connection is None or connection.ended or connection._listener.over.is_set():
        return Connection(path, timeout, key)
    return connection


def _disown() -> None:
    for connection in filter(None, [ref() for ref in _connections]):
        connection._lock, connection._pending = threading.Lock(), True
        connection.requests += 1
        connection.ended = UsageError(
            "the simulation belongs to the parent of this process: open one after the fork"
        )
        connection._in.close()
        connection._out.close()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_disown)
