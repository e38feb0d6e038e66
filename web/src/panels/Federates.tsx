import type { Federate } from "../answers";

/** Federates lists the members of the run's HLA federation. Their texts come from other programs. */
export function Federates({ federates }: { federates: Federate[] }) {
  if (!federates.length) return <p class="muted">The run is in no federation at present.</p>;
  const awaited = new Set(federates.flatMap((f) => f.waitsFor ?? []));
  return (
    <ul class="federates" aria-label="Federates">
      {federates.map((f) => (
        <Entry key={f.name} federate={f} awaited={awaited.has(f.name ?? "")} />
      ))}
    </ul>
  );
}

function Entry({ federate: f, awaited }: { federate: Federate; awaited: boolean }) {
  const roles = [f.regulating && "regulating", f.constrained && "constrained"]
    .filter(Boolean)
    .join(" and ");
  return (
    <li>
      <h2>
        <bdi>{f.name}</bdi> {awaited && <span class="awaited">waited for</span>}
      </h2>
      <p class="muted">
        {f.type && (
          <>
            <bdi>{f.type}</bdi>,{" "}
          </>
        )}
        {roles || "neither regulating nor constrained"}
      </p>
      <dl class="fields">
        <dt>Time</dt>
        <dd>{f.time || "–"}</dd>
        <dt>Lookahead</dt>
        <dd>{f.lookahead || "–"}</dd>
        <dt>Request</dt>
        <dd>{f.request || "–"}</dd>
        {f.waitsFor && (
          <>
            <dt>Waits for</dt>
            <dd>{f.waitsFor.join(", ")}</dd>
          </>
        )}
      </dl>
    </li>
  );
}
