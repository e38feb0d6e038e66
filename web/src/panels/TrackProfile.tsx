import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Track, Tracks } from "../map/tracks";
import { Chart } from "../parts/Chart";
import { Pending } from "../parts/controls";
import type { Run } from "../run";

/** TrackProfile says what the track on the map covers, and plots its altitude. */
export function TrackProfile({
  run,
  tracks,
  id,
}: {
  run: Run;
  tracks: Tracks;
  id: string;
}): JSX.Element {
  const [track, { answer }] = [tracks.of(id), tracks.feed];
  const line = useMemo(() => {
    const points = track?.points ?? [];
    return {
      label: "altitude (m)",
      x: points.map((point) => point[0]),
      y: points.map((point) => point[3]),
    };
  }, [track]);
  if (!track || !answer) return <Pending feed={tracks.feed} text="Finding its track…" />;
  const [from, to] = [line.x[0], line.x[line.x.length - 1]];
  return (
    <div class="covered">
      <p class="muted">
        {extentOf(run, track)}
        {track.thinned && " The track is simplified."}
      </p>
      {answer.no_replay && (
        <p class="muted">
          It shows only the positions seen while it was selected. As for the rest,{" "}
          {answer.no_replay}.
        </p>
      )}
      {answer.altitude && moves(track) && to > from && line.y.some(Boolean) && (
        <Chart
          title="Altitude over time"
          lines={[line]}
          dark={run.page.dark}
          height={120}
          range={[from, to]}
          formatX={run.tick}
          origin={run.origin}
          stretched={run.stretch.account?.spans}
        />
      )}
    </div>
  );
}

function moves({ points }: Track): boolean {
  return points.some((point) =>
    [1, 2, 3].some((axis) => Math.abs(point[axis] - points[0][axis]) > 1e-9),
  );
}

function extentOf(run: Run, track: Track): string {
  const { points, reached } = track;
  if (reached)
    return `Finding its track: the ${run.about.recording ? "search" : "replay"} is at ${run.time(reached.s, 0)}.`;
  if (!points.length) return "It has no track yet.";
  return `${moves(track) ? "On the map" : "In one place"} from ${run.time(points[0][0], 0)} to ${run.time(points[points.length - 1][0], 0)}.`;
}
