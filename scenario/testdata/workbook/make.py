"""Writes the workbooks of the tests. Run it here, with openpyxl, XlsxWriter and LibreOffice."""

import datetime as dt
import shutil
import subprocess
import tempfile
from typing import Any

import openpyxl
import xlsxwriter
from openpyxl.utils.datetime import CALENDAR_MAC_1904
from openpyxl.worksheet.table import Table


def add(book: Any, name: str, rows: list[list[Any]], top: int = 1, left: int = 1) -> Any:
    """Adds a sheet. A tuple is a value with its number format."""
    sheet = book.create_sheet(name)
    for r, row in enumerate(rows):
        for c, value in enumerate(row):
            cell = sheet.cell(top + r, left + c, value[0] if isinstance(value, tuple) else value)
            if isinstance(value, tuple):
                cell.number_format = value[1]
    return sheet


def new() -> Any:
    book = openpyxl.Workbook()
    book.remove(book.active)
    return book


def typed(book: Any) -> None:
    add(book, "Typed", [
        ["name", "at", "opens", "takes", "share", "load (%)", "reach (km)", "open"],
        [(7, "000"), dt.datetime.fromisoformat("2024-03-01 06:00"), (0.33333333218, "h:mm"),
         (1.25, "[h]:mm"), (0.07, "0%"), (0.125, "0.0%"), 1.234, True],
        [1.234, dt.date(2024, 3, 2), dt.time(17, 30, 15),
         dt.timedelta(seconds=90), (0.29, "0%"), 40, (500, '0 "m"'), False],
        [" two\nlines ", "2024-03-03 12:00", "9:15 h", "2 h", "50%", "5", "1,5", "yes"],
    ])  # fmt: skip


book = new()
typed(book)
airports = [
    ["iata", "latitude", "longitude", "size"],
    ["A", 1.5, -2.125, 9847],
    ["É", 89, 4, 12000],
]
sheet = add(book, "My airports", [*airports, ["Total", None, None, 21847]], top=3, left=2)
sheet["A1"] = "Airports of the region"
sheet.merge_cells("A1:E1")
sheet.merge_cells("B6:D6")
sheet = add(
    book, "Two", [a + [None] + b for a, b in zip(airports, [airports[0], ["Z", 1, 2, 3], []])]
)
sheet.add_table(Table(displayName="Others", ref="F1:I2"))
add(book, "Formulas", [airports[0], ["A", "=3/2", -2.125, "=(0.1+0.2)/0.3*9847"], airports[2]])
sheet = add(book, "Faults", [
    ["iata", "latitude", "longitude", "size", "note", "_remark"],
    ["A", "#DIV/0!", 1, 1, None, "#REF!"],
    ["#N/A", 1, 1],
    ["C", 91, 1],
    ["D", 1, 1, "1,234"],
    ["E", 1, 1, 1, "north"],
    ["F", 1, 1, 1],
    ["G", 1, dt.date(2024, 5, 1)],
], top=2, left=3)  # fmt: skip
sheet.merge_cells("G7:G8")
sheet = add(book, "Filtered", [*airports, ["# checked in May"]])
sheet.row_dimensions[3].hidden = True
sheet["XFD1048576"].number_format = "0%"
add(book, "Minutes", [["name", "takes (min)"], ["A", (dt.time(1, 30), "h:mm")]])
add(
    book,
    "Inputs",
    [["time", "entity", "input", "speed (km/h)"], [dt.time(0, 1, 30), "anna", "steer", 9]],
)
add(book, "Points", [["radars", "share"], [2, (0.1, "0%")], [5, 0.125]])
book.save("openpyxl.xlsx")

book = new()
book.epoch = CALENDAR_MAC_1904
typed(book)
add(book, "Empty", [])
add(book, "Lists", [["a"]]).sheet_state = "hidden"
book.save("1904.xlsx")

with xlsxwriter.Workbook("xlsxwriter.xlsx") as book:
    sheet = book.add_worksheet("Formulas")
    sheet.write_row(0, 0, airports[0])
    sheet.write_row(1, 0, ["A", "=3/2", -2.125, 9847])

with tempfile.TemporaryDirectory() as out:
    subprocess.run(["soffice", f"-env:UserInstallation=file://{out}", "--headless",
                    "--convert-to", "xlsx", "--outdir", out, "openpyxl.xlsx"], check=True)  # fmt: skip
    shutil.copy(f"{out}/openpyxl.xlsx", "libreoffice.xlsx")

book = new()
add(book, "Shares", [["share (%)"], [(0.8, "0%")], [0.8], [80]])
book.save("percents.xlsx")

book = new()
add(book, "Links", [
    ["from", "to", "length (m)", "speed_limit (m/s)", "capacity", "one_way"],
    ["s", "a", 100, 10, 3600, True],
    ["a", "t", 100.125, 10, 3600, True],
])  # fmt: skip
add(book, "Nodes", [["name", "x (m)", "y (m)"], ["s", 0, 0], ["a", 60, 0], ["t", 120, 0]])
add(book, "Square", [[None, "s", "t"], ["s", None, 30], ["t"]], top=2, left=2)
add(book, "Broken", [[None, "s", "t"], ["s", None, "#REF!"], ["t"]], top=2, left=2)
add(book, "Pairs", [["from", "to", "trips"], ["s", "t", 30]])
add(book, "Astray", [["from", "to", "trips"], ["s", "x", 30]], top=2, left=2)
add(book, "Rota", [["day", "from", "to", "staff"], ["Mon-Fri", dt.time(8), (1, "h:mm"), 3]])
add(book, "Vans", [["name", "x (km)", "y (km)", "fuel (L)"], ["Ada", 0, 2, 40], ["Ben", 3, 1]])
book.save("../../../models/platforms/testdata/town.xlsx")
