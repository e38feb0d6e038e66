"""Writes the report of a run when it is first asked for."""

from __future__ import annotations

import json
import os
import tempfile
import warnings
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ._command import Unreported, repeat_for_report
from ._errors import RunError, SimnodeError, SimnodeWarning

PAGE = "report.html"


class LateReport:
    """The report that a short run has left out. It comes from repeating the run's as-run.yaml."""

    def __init__(self, unreported: Unreported, summary: Mapping[str, Any], out: Path) -> None:
        self._unreported, self._out = unreported, out
        self._digest = summary["digest"]
        self._layout = [f"--{name}={summary[name]}" for name in ("regions", "workers")]
        self._due = True

    def write(self) -> None:
        """Write the report, unless that has been done or the directory is gone."""
        if not self._due or not self._out.is_dir():
            return
        with tempfile.TemporaryDirectory(dir=self._out.parent) as name:
            directory = Path(name)
            origin, again = directory / "origin.json", directory / "repeated run"
            origin.write_text(json.dumps(self._unreported.origin))
            arguments = [*self._layout, f"--out={again}", "--", str(self._out / "as-run.yaml")]
            summary = repeat_for_report(self._unreported.build, directory, origin, arguments)
            if summary["digest"] != self._digest:
                raise RunError(
                    f"the run was repeated to write its report, but has the digest "
                    f"{summary['digest']} instead of {self._digest}, so the model or what it "
                    "reads has changed: run it again with out=, which writes the report at once"
                )
            os.replace(again / PAGE, self._out / PAGE)
        self._due = False

    def write_or_warn(self, stacklevel: int = 3) -> None:
        """Write the report for a caller who may want only the other files."""
        try:
            self.write()
        except SimnodeError as error:
            self._due = False
            warnings.warn(f"{PAGE} is missing: {error}", SimnodeWarning, stacklevel=stacklevel)


class Outputs(list[str]):
    """The list summary["outputs"], which names the report. Reading a path asks for that."""

    def __init__(self, paths: Iterable[str], report: LateReport | None = None) -> None:
        super().__init__(paths)
        self._report = report  # dataclasses.asdict makes a copy from the paths alone.

    def _ask(self) -> None:
        if self._report:
            self._report.write_or_warn(stacklevel=4)

    def __iter__(self) -> Iterator[str]:
        self._ask()
        return super().__iter__()

    def __getitem__(self, index: Any) -> Any:
        self._ask()
        return super().__getitem__(index)

    def __reduce__(self) -> tuple[Any, ...]:
        return list, (self.copy(),)
