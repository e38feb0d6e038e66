// The agents of a swarm in the legend, the search and the panel Inspect.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, photograph, servePaused, View } from "./harness.js";

test("a swarm is counted, named and inspected by its agents", async (t) => {
  const [server, browser] = await Promise.all([
    servePaused("vicsek.yaml", "--set", "params.birds=3000"),
    launch(),
  ]);
  t.after(() => Promise.all([server.stop(), browser.close()]));
  const view = await View.open(browser, server.url);
  const { page } = view;
  await page.getByText("The agents appear with the first events").waitFor();
  await view.goTo("2 s");
  await view.drawn();
  await page.locator(".legend .check", { hasText: /birds\s*3,000/ }).waitFor();

  await page.getByText("Colour, size and layers").click();
  await view.choose("Colour", "by kind");
  await page.locator(".agent-kinds", { hasText: /bird\s*3,000/ }).waitFor();

  const search = page.getByRole("combobox", { name: "Search" });
  await search.fill("bird 2017");
  await search.press("Enter");
  const card = page.getByRole("article", { name: "bird 2017" });
  await card.getByText("an agent of birds").waitFor();
  assert.match(await card.innerText(), /id\s+2,?017\s+kind\s+bird\s+East.*heading.*block \d/s);
  await photograph(page, "swarm", "body");
  assert.deepEqual(view.errors, []);
});
