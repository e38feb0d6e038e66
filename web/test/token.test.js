// The token of a printed address, in a browser that has not been signed in.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launchSignedOut, serve, servePaused, View } from "./harness.js";

test("the printed address opens the view and the editor, and the bare one neither", async (t) => {
  const browser = await launchSignedOut();
  t.after(() => browser.close());
  const folder = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const servers = [
    [await servePaused("queue-mm1.yaml"), (view) => view.shows("paused")],
    [await serve("edit", join(folder, "new.yaml")), (view) => view.settled()],
  ];
  for (const [server] of servers) t.after(server.stop);
  for (const [server, opened] of servers) {
    const view = await View.open(browser, server.address);
    await opened(view);
    assert.doesNotMatch(view.page.url(), /token/);
    await view.page.reload();
    await opened(view);

    const stranger = await View.open(browser, server.url);
    await stranger.page.getByRole("heading", { name: "This server needs a token" }).waitFor();
    await stranger.page.getByLabel("Token").fill(server.address);
    await stranger.click("Sign in");
    await opened(stranger);
    assert.deepEqual([...view.errors, ...stranger.errors], []);
  }
});
