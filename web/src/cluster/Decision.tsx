import type { JSX } from "preact";
import type { Decision, DecisionCell, DecisionRow } from "./answers";

/** DecisionTable draws the table with which the report of a sweep opens. */
export function DecisionTable({ decision }: { decision: Decision }): JSX.Element {
  const { columns, rows, notes = [] } = decision;
  if (!rows.length) return <p class="muted">No run has succeeded.</p>;
  return (
    <div class="decision">
      <div class="scrolling">
        <table>
          <thead>
            <tr>
              <th scope="col">Alternative</th>
              {columns.map(({ output, title, unit, doc, better }) => (
                <th key={output} scope="col" title={doc}>
                  {unit ? `${title} (${unit})` : title} {better && <span>{better} is better</span>}
                </th>
              ))}
            </tr>
          </thead>
          {rows.map((row) => (
            <Alternative key={row.point} row={row} />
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

function Alternative({ row }: { row: DecisionRow }): JSX.Element {
  return (
    <tbody>
      <tr>
        <th scope="row">
          {row.name} {row.baseline && <span>baseline</span>}
        </th>
        {row.cells.map(drawCell)}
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

function drawCell({ value, mark, interval, verdict, difference }: DecisionCell): JSX.Element {
  return (
    <td class={mark}>
      <b>{value}</b> {mark && <mark>{mark}</mark>} {interval && <span>{interval}</span>}{" "}
      {verdict && <span class="verdict">{verdict}</span>} {difference && <span>{difference}</span>}
    </td>
  );
}
