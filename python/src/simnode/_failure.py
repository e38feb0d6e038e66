"""Words an error or a notice of the program in the arguments of this package.

The program says which parts of its message name a flag, and what each means; see
cli/internal/lockstep/failure.go. The message of a program that does not say so stays as it is.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

_NOTHING_KEPT = "its runs are not kept: with out=, the same call continues a sweep that was stopped"
_FRESH = "flags=['--fresh']"
_ARGUMENTS = {"seed", "end", "set", "vary", "replications", "inputs", "record"}
_ARGUMENTS |= {"regions", "workers", "nodes", "out", "data"}
_ARGUMENTS |= {"cluster", "token", "ca", "cert", "key"}
_OTHER_ARGUMENTS = {"fresh": _FRESH, "from": "from_=", "resume": "resume=True"}
# The program gets these arguments through --set, under a path that already names them.
_NAMED_BY_PATH = ("params", "warm_up", "end", "inputs", "sweep.keep_tables", "sweep.outputs")


def worded(failure: Mapping[str, Any], keeps_runs: bool = True) -> str:
    """Return the message of a failure. `keeps_runs` is false for a sweep without out=."""
    message: str = failure["message"]
    for problem in failure.get("problems", ()):
        if problem["file"].startswith("--"):
            message = message.replace(problem["place"], _place(problem["file"], problem["field"]))
    for remedy in failure.get("remedies", ()):
        if words := _remedy(remedy["action"], remedy.get("detail", ""), keeps_runs):
            message = message.replace(remedy["text"], words)
    return message


def _argument(flag: str) -> str:
    name = flag.removeprefix("--")
    if name.startswith("resume="):
        return f"resume={name.removeprefix('resume=')!r}"
    return f"{name}=" if name in _ARGUMENTS else _OTHER_ARGUMENTS.get(name, flag)


def _place(flag: str, field: str) -> str:
    if flag == "--set" and field.startswith(_NAMED_BY_PATH):
        return f"{field}: "
    return _argument(flag) + (": " if field in ("", flag.removeprefix("--")) else f": {field}: ")


def _remedy(action: str, detail: str, keeps_runs: bool) -> str | None:
    path, _, text = detail.strip("'").partition("=")
    value = text[1:-1].split() if text.startswith("[") else text
    return {
        "use-flag": _argument(detail),
        "set-value": f"set={{{path!r}: {value!r}}}",
        "vary-value": f"vary={{{path!r}: [VALUE]}}",
        "resume-with": f"resume with set={{{path!r}: {value!r}}}",
        "start-over": f"start over with {_FRESH}",
        "omit-resume": "compute this program's own runs, without resume=True",
        "new-run": f"start over with {_FRESH}, or with another data=",
        "other-output": "choose another directory with out=",
        "more-output-space": "choose another place with out=, or with TMPDIR",
        "repeat": "resume with the same call" if keeps_runs else _NOTHING_KEPT,
    }.get(action)
