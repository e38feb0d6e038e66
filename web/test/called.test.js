// An entity has one name, which every place accepts. Plots have the scenario's titles.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, before, test } from "node:test";
import { launch, photograph, servePaused, simnode, View } from "./harness.js";

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

async function open(t, hash, ...run) {
  const server = await servePaused(...run);
  t.after(server.stop);
  const view = await View.open(browser, server.url + hash, {
    viewport: { width: 1280, height: 800 },
  });
  t.after(() => view.page.close());
  const command = (...args) =>
    execFileSync(simnode(), [...args, "--cluster", server.url], { encoding: "utf8" });
  return { view, page: view.page, command };
}

for (const layout of [[], ["--nodes", "2", "--set", "lookahead=1 s"]]) {
  test(`"ambulance 3" is accepted everywhere ${layout.join(" ")}`, async (t) => {
    const hash = "#time=1d&select=general,ambulance+3&follow=ambulance+3";
    const { view, page, command } = await open(t, hash, "dispatch.yaml", ...layout);
    await view.address("select=2,3&follow=3");
    await view.click("Select none");

    await page.getByRole("combobox", { name: "Search" }).fill("Ambulance 3");
    await page.getByRole("option", { name: "ambulance 3", exact: true }).click();
    await page.getByRole("article", { name: "ambulance 3" }).waitFor();
    assert.match(command("inspect", "ambulance 3"), /^ambulance 3 at 1d/);
    assert.match(command("inspect", "hospital 2"), /^general \(hospital, ID 2\) at 1d/);

    await view.tab("Events");
    await page.getByLabel("Text", { exact: true }).fill("ambulance 3");
    await page.waitForFunction(() => {
      const owners = [...document.querySelectorAll(".happened .owner")];
      return owners.length > 0 && owners.every((cell) => cell.textContent === "ambulance 3");
    });

    await view.tab("Breakpoints");
    const entity = page.locator("input[name=entity]");
    await entity.fill("ambulance");
    await entity.press("Enter");
    await page.getByRole("alert").getByText('7 entities match "ambulance"').waitFor();
    await entity.fill("ambulance 3");
    await entity.press("Enter");
    await page.getByRole("button", { name: "Remove breakpoint 1" }).waitFor();
    await view.click("Play");
    const notice = page.getByRole("status", { name: "Last event" });
    assert.match(
      await notice.textContent(),
      /^Breakpoint 1 ambulance 3After \S+ at ambulance 3 · /,
    );

    await view.tab("Plots");
    await page.getByRole("figure", { name: "Wait for a crew" }).waitFor();
    await view.choose("Add a plot", "Bays in use");
    await page.getByRole("figure", { name: "Bays in use" }).getByText("Bays in use").waitFor();
    await photograph(page, "titles", "body");
    assert.deepEqual(view.errors, []);
  });
}

test("an address names an agent, and says if a name means nothing", async (t) => {
  const { view, page } = await open(t, "#time=2s&select=bird+17,dodo+1", "vicsek.yaml");
  await page.getByRole("alert").getByText('no entity has "dodo 1"').waitFor();
  const card = page.getByRole("article", { name: "bird 17" });
  await card.locator(".section", { hasText: "Position" }).getByText("x", { exact: true }).waitFor();
  assert.deepEqual(view.errors, []);
});
