import sys
import types

import simnode
from simnode._progress import display_for


def test_a_callback_follows_the_run_to_its_end():
    seen = []
    result = simnode.run("queue-mm1", set={"pace": 7200}, progress=seen.append)
    assert [p.done for p in seen] == sorted(p.done for p in seen)
    assert any(0 < p.now_s < p.end_s and "events/s" in p.text for p in seen)
    assert (seen[-1].done, seen[-1].events) == (1, result.events)


def test_a_terminal_gets_a_bar_that_is_erased(capsys, monkeypatch):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    display = display_for(True)
    display.show(simnode.Progress(0.5, "half"))
    display.clear()
    bar = "[############............] half"
    assert capsys.readouterr().err == f"\r{bar}\r{' ' * len(bar)}\r"


def test_a_notebook_gets_one_element_that_is_updated(monkeypatch):
    shown = []

    def display(bundle, **_):
        shown.append(("new", bundle["text/html"]))
        return types.SimpleNamespace(update=lambda b, **_: shown.append(("same", b["text/html"])))

    shell = types.SimpleNamespace(kernel=object())
    monkeypatch.setitem(sys.modules, "IPython", types.SimpleNamespace(get_ipython=lambda: shell))
    monkeypatch.setitem(sys.modules, "IPython.display", types.SimpleNamespace(display=display))
    notebook = display_for(True)
    notebook.show(simnode.Progress(0.25, "a"))
    notebook.show(simnode.Progress(0.5, "<b>"))
    notebook.clear()
    assert shown == [
        ("new", '<progress value="0.250"></progress> a'),
        ("same", '<progress value="0.500"></progress> &lt;b&gt;'),
        ("same", ""),
    ]
