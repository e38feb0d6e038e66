"""Writes a scenario with a random guarded rule for each seed, and what Python makes of the rule.

Usage: rules.py FIRST END. The same text is run by both, except for what docs/reference/scripts.md lists
under "Differences from Python".
"""

import ast
import json
import math
import random
import re
import sys
import textwrap
from types import SimpleNamespace

PARAMS = ["params.p", "params.q"]
LITERALS = ["0", "1", "2", "3", "0.5", "0.1", "7", "1000"]
VALUES = [0, 0, 0, 1, 2, -1, -3, 0.5]
FORMS = (  # noqa: SIM905
    "{}+{} {}-{} {}*{} {}/{} {}/{} {}/{} {}%{} -{} sqrt({}) sqrt({}) log({}) log10({}) exp({}) "
    "pow({},{}) asin({})/deg acos({})/deg abs({}) floor({}) ceil({}) round({}) min({},{}) "
    "max({},{}) clamp({},{},{}) {}//{}"
).split()
DRAWS = ["0*uniform({},{})", "0*exponential({})", "0*normal({},{})"]


class Writer:
    def __init__(self, r, names, forms):
        self.r, self.names, self.forms = r, names, forms

    def leaf(self):
        return self.r.choice(self.names if self.r.random() < 0.6 else LITERALS)

    def number(self, depth):
        if depth == 0 or self.r.random() < 0.15:
            return self.leaf()
        parts = [f"({self.number(depth - 1)})" for _ in range(3)]
        if self.r.random() < 0.3:
            return f"{parts[0]} if ({self.condition(depth - 1)}) else {parts[1]}"
        return self.r.choice(self.forms).format(*parts)

    def condition(self, depth):
        operator = self.r.choice(["<", "<=", ">", ">=", "==", "!="])
        match self.r.randrange(7 if depth else 3):
            case 0 | 1:
                return f"{self.r.choice(self.names)} {operator} 0"
            case 2:
                return f"{self.leaf()} {self.r.choice(['in', 'not in'])} [0, {self.leaf()}]"
            case 3:
                return f"({self.number(depth)}) {operator} ({self.number(depth - 1)})"
            case 4:
                return f"not ({self.condition(depth - 1)})"
        join = self.r.choice(["and", "or"])
        return f"({self.condition(depth - 1)}) {join} ({self.condition(depth - 1)})"

    def block(self, depth, exits):
        lines = [self.statement(depth, exits) for _ in range(self.r.randint(1, 2))]
        return textwrap.indent("\n".join(lines), "  ")

    def statement(self, depth, exits):
        match self.r.randrange(7 if depth else 3):
            case 0 | 1:
                return f"x += {self.number(2)}"
            case 2:
                return f"if {self.condition(1)}: {self.r.choice(exits)}"
            case 3:
                body = self.block(depth - 1, ["return", "break", "continue"])
                return f"for i in range({self.r.choice(['2', 'a', *PARAMS])}):\n{body}"
        text = f"if {self.condition(2)}:\n{self.block(depth - 1, exits)}"
        if self.r.random() < 0.3:
            text += f"\nelif {self.condition(1)}:\n{self.block(depth - 1, exits)}"
        if self.r.random() < 0.5:
            text += f"\nelse:\n{self.block(depth - 1, exits)}"
        return text


class Incomparable(Exception):
    """Scripts differ from Python here, as their manual says."""


class Quotients(ast.NodeTransformer):
    def visit_BinOp(self, node):
        self.generic_visit(node)
        if not isinstance(node.op, ast.FloorDiv):
            return node
        return ast.Call(ast.Name("quotient", ast.Load()), [node.left, node.right], [])


def functions(error):
    """Returns the functions of scripts. The inexact ones are off by a relative error."""

    def inexact(f, pole=lambda *_: False):
        def call(*args):
            try:
                if pole(*args) or abs(y := f(*args)) > 1e50:
                    raise Incomparable
            except OverflowError:
                raise Incomparable from None
            return y if f is math.log10 and y == round(y) else y * (1 + error)

        return call

    def draw(valid):
        return lambda *args: 1.0 if valid(*args) else math.sqrt(-1)

    def quotient(x, y):
        if x // y != math.floor(x / y):
            raise Incomparable
        return x // y

    return {
        "sqrt": math.sqrt,
        "log": inexact(math.log, lambda x: x == 0),
        "log10": inexact(math.log10, lambda x: x == 0),
        "exp": inexact(math.exp),
        "pow": inexact(math.pow, lambda x, y: x == 0 and y < 0),
        "asin": inexact(math.asin),
        "acos": inexact(math.acos),
        "deg": math.pi / 180,
        "floor": lambda x: float(math.floor(x)),
        "ceil": lambda x: float(math.ceil(x)),
        "round": lambda x: math.copysign(math.floor(abs(x) + 0.5), x),
        "clamp": lambda x, low, high: min(max(x, low), high),
        "range": lambda n: range(math.ceil(n)),
        "uniform": draw(lambda low, high: low <= high),
        "exponential": draw(lambda mean: mean > 0),
        "normal": draw(lambda _, sd: sd >= 0),
        "quotient": quotient,
    }


def evaluate(code, names):
    """Returns the x that code leaves, or None if it fails."""
    tree = Quotients().visit(ast.parse(f"def run():\n  global x\n{textwrap.indent(code, '  ')}"))
    names = {**names, "x": 0.0}
    try:
        exec(ast.unparse(tree) + "\nrun()", names)  # noqa: S102
    except (ZeroDivisionError, ValueError):
        return None
    return names["x"]


def expect(rule, first, result, values, error):
    names = {**functions(error), **values}
    tests = [rule[key] for key in ("when", "if") if key in rule]
    code = "".join(f"if not ({test}): return\n" for test in tests) + rule["do"]
    x = evaluate(code, names)
    if x is None and len(tests) == 2 and evaluate(f"x = {rule['if']}", names) is False:
        raise Incomparable  # an if that the params make false also guards the when
    if x is None:
        return {"Fails": True, "Refused": not tests and evaluate(first, names) is None}
    return {"X": x, "Result": evaluate(f"x = {result}", {**names, "out": SimpleNamespace(sum=x)})}


def close(a, b):
    return a == b or None not in (a, b) and math.isclose(a, b, rel_tol=1e-10, abs_tol=1e-10)


def case(seed):
    def plain(text):
        return ast.unparse(ast.parse(text))

    r = random.Random(seed)
    p, q, a, b = (r.choice(VALUES) for _ in range(4))
    steady = Writer(r, [*PARAMS, *PARAMS, "a", "b"], FORMS)
    drawing = Writer(r, steady.names, FORMS + DRAWS)
    # The first statement has only constants, so its failure must be found before the run.
    first = f"x += {Writer(r, PARAMS, FORMS).number(r.choice([0, 0, 3]))}"
    body = [first] + [drawing.statement(2, ["return"]) for _ in range(r.randint(1, 3))]
    rule = {"when": plain(steady.condition(2))} if r.random() < 0.2 else {"at": "1 s"}
    if r.random() < 0.3:
        rule["if"] = plain(drawing.condition(2))
    rule["do"] = plain("\n".join(body))
    result = plain(Writer(r, [*PARAMS, "out.sum"], FORMS).number(3))
    scenario = {
        "end": "3 s",
        "params": {"p": p, "q": q},
        "templates": {
            "t": {
                "vars": {"a": a, "b": b, "x": 0},
                "rules": [rule, {"at": "2 s", "do": "observe(out, x)"}],
            }
        },
        "platforms": [{"template": "t"}],
        "results": {"result": result},
    }
    text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in scenario.items())
    values = {"params": SimpleNamespace(p=p, q=q), "a": a, "b": b}
    try:
        want, *others = (expect(rule, first, result, values, e) for e in (0, 1e-14, -1e-14))
    except Incomparable:
        return None
    # The last digit of a function must not decide, and "7 % -2" starts with a percentage.
    stable = all(o.keys() == want.keys() and all(close(o[k], want[k]) for k in o) for o in others)
    if not stable or re.search(r"\d % -", text):
        return None
    # In a script, "in" is never a constant, and pow fails only in the run.
    if " in " in first or "pow(" in first:
        want.pop("Refused", None)
    return {"Seed": seed, "Scenario": text, **want}


cases = (case(seed) for seed in range(int(sys.argv[1]), int(sys.argv[2])))
json.dump([c for c in cases if c], sys.stdout)
