import type { JSX } from "preact";
import type { Decision, DecisionCell, DecisionRow } from "./answers";

/** mostSideBySide is how many answers the pane has room for. More stand in rows below each name. */
const mostSideBySide = 4;

function headingOf({ title, unit }: Decision["columns"][number]): string {
  return unit ? `${title} (${unit})` : title;
}

/** DecisionTable draws the table with which the report of a sweep opens. */
export function DecisionTable({ decision }: { decision: Decision }): JSX.Element {
  const { lead = [], columns, rows, notes = [] } = decision;
  if (!rows.length) return <p class="muted">No run has succeeded.</p>;
  const headings = columns.map(headingOf);
  return (
    <div class={columns.length > mostSideBySide ? "decision stacked" : "decision"}>
      {lead.map((line) => (
        <p key={line} class="lead">
          {line}
        </p>
      ))}
      <div class="scrolling">
        <table>
          <thead>
            <tr>
              <th scope="col">{decision.row_heading}</th>
              {columns.map(({ output, doc, better }, i) => (
                <th key={output} scope="col" title={doc}>
                  {headings[i]} {better && <span>{better} is better</span>}
                </th>
              ))}
            </tr>
          </thead>
          {rows.map((row) => (
            <Alternative key={row.point} row={row} headings={headings} />
          ))}
        </table>
      </div>
      {notes.map((note) => (
        <p key={note} class="muted">
          {note}
        </p>
      ))}
    </div>
  );
}

function Alternative({ row, headings }: { row: DecisionRow; headings: string[] }): JSX.Element {
  return (
    <tbody>
      <tr>
        <th scope="row">
          {row.name} {row.baseline && <span>baseline</span>}
        </th>
        {row.cells.map((cell, i) => drawCell(cell, headings[i]))}
      </tr>
      {row.warnings?.map((warning) => (
        <tr key={warning} class="warned">
          <td colSpan={row.cells.length + 1}>
            <p>Warning: {warning}</p>
          </td>
        </tr>
      ))}
    </tbody>
  );
}

function drawCell(cell: DecisionCell, heading: string): JSX.Element {
  const { value, mark, interval, verdict, difference } = cell;
  return (
    <td class={mark} data-answer={heading}>
      <b>{value}</b> {mark && <mark>{mark}</mark>} {interval && <span>{interval}</span>}{" "}
      {verdict && <span class="verdict">{verdict}</span>} {difference && <span>{difference}</span>}
    </td>
  );
}
