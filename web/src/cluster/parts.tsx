import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { type Address, formatAddress, parseAddress } from "../address";
import { formatNumber } from "../format";
import type { Host } from "../host";

const rowsPerPage = 15;

interface ListProps<T> {
  title: string;
  note?: string;
  columns: string[];
  items: T[];
  /** text is what the filter searches. */
  text: (item: T) => string;
  row: (item: T) => JSX.Element;
  empty?: string;
  onShow?: (items: T[]) => void;
}

/** List is a table that shows one page of its items, so that its cost does not grow with them. */
export function List<T>(props: ListProps<T>): JSX.Element {
  const { title, items } = props;
  const [filter, setFilter] = useState("");
  const [wanted, setWanted] = useState(0);
  const found = items.filter((item) =>
    props.text(item).toLowerCase().includes(filter.toLowerCase()),
  );
  const last = Math.max(0, Math.ceil(found.length / rowsPerPage) - 1);
  const page = Math.min(wanted, last);
  const first = page * rowsPerPage;
  const shown = found.slice(first, first + rowsPerPage);
  useLayoutEffect(() => props.onShow?.(shown));
  return (
    <section aria-label={title}>
      <div class="row wrapping">
        <h2 class="grow">
          {title} <span class="muted">{props.note}</span>
        </h2>
        {(items.length > rowsPerPage || filter) && (
          <>
            <input
              aria-label={`Filter ${title.toLowerCase()}`}
              placeholder="Filter"
              value={filter}
              onInput={(e) => {
                setFilter(e.currentTarget.value);
                setWanted(0);
              }}
            />
            <span class="muted">
              {shown.length
                ? `${first + 1}–${first + shown.length} of ${formatNumber(found.length)}`
                : "No match"}
            </span>
            <button type="button" disabled={page === 0} onClick={() => setWanted(page - 1)}>
              Previous
            </button>
            <button type="button" disabled={page === last} onClick={() => setWanted(page + 1)}>
              Next
            </button>
          </>
        )}
      </div>
      {items.length === 0 ? (
        <p class="muted">{props.empty}</p>
      ) : (
        <div class="scrolling">
          <table>
            <thead>
              <tr>
                {props.columns.map((name) => (
                  <th key={name} scope="col">
                    {name}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>{shown.map(props.row)}</tbody>
          </table>
        </div>
      )}
    </section>
  );
}

export function Warnings({ list = [] }: { list?: string[] }): JSX.Element {
  return (
    <>
      {list.map((warning) => (
        <p key={warning} class="notice">
          Warning: {warning}
        </p>
      ))}
    </>
  );
}

/** Bar shows a share from 0 to 1, which the text beside it also gives. */
export function Bar({ share }: { share: number }): JSX.Element {
  return (
    <div class="share">
      <div style={{ width: `${100 * Math.min(share, 1)}%` }} />
    </div>
  );
}

export function StateBadge({ state = "" }: { state?: string }): JSX.Element {
  return (
    <span class="state" data-state={state}>
      {state}
    </span>
  );
}

/** linkTo returns the address of another part of the page, in the same theme. */
export function linkTo(page: Host, place: Partial<Address>): string {
  return formatAddress({ ...parseAddress(""), theme: page.address.theme, ...place });
}

/** formatWall writes a wall time in the browser's zone, with its date unless that is today. */
export function formatWall(ms: number): string {
  const time = new Date(ms);
  const [date, clock] = time.toLocaleString("sv").split(" "); // Swedish dates follow ISO 8601
  return time.toDateString() === new Date().toDateString() ? clock : `${date} ${clock}`;
}

export function formatBytes(bytes: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  return `${formatNumber(bytes / 1000 ** power, 3)} ${units[power]}`;
}
