import { refusal } from "../client";
import type { Run } from "../run";

/**
 * stayWhileHidden keeps a call open while the tab is hidden. Such a tab asks nothing else, and the
 * view of a finished run closes when it is not used. It returns what ends this.
 */
export function stayWhileHidden(run: Run): () => void {
  let abort = new AbortController();
  const stay = async (): Promise<void> => {
    abort.abort();
    abort = new AbortController();
    const { signal } = abort;
    while (document.hidden && !signal.aborted) {
      // A cluster has no such call, and needs none.
      if (
        await run.send("stay", signal).then(
          () => false,
          (error) => !refusal(error).passing,
        )
      )
        return;
      await new Promise((resolve) => setTimeout(resolve, 3000));
    }
  };
  document.addEventListener("visibilitychange", stay);
  void stay();
  return () => {
    document.removeEventListener("visibilitychange", stay);
    abort.abort();
  };
}
