// What a user does in the editor's side panel. Fields are found by their labels, within the groups and folds that hold them.

export class Forms {
  constructor(view, scope = view.page.getByRole("tabpanel")) {
    this.view = view;
    this.scope = scope;
  }

  /** within is a group of fields, or a fold. */
  within(name) {
    return new Forms(this.view, this.scope.getByRole("group", { name, exact: true }));
  }

  async unfold(name) {
    const fold = this.within(name);
    await fold.scope.locator("summary").first().click();
    await fold.scope.locator("summary + *").first().waitFor({ state: "attached" });
    return fold;
  }

  box(label) {
    return this.scope.getByRole("textbox", { name: label, exact: true });
  }

  async enter(label, text) {
    await this.box(label).fill(text);
    await this.box(label).press("Enter");
  }

  click(name) {
    return this.scope.getByRole("button", { name, exact: true }).click();
  }

  pick(label, option) {
    return this.scope
      .getByRole("combobox", { name: `Choose ${label}`, exact: true })
      .selectOption(option);
  }

  /** reveal adds a setting that the form does not show at first. */
  reveal(key) {
    return this.scope.getByRole("combobox", { name: "Add a setting" }).first().selectOption(key);
  }

  async fill(values) {
    for (const [label, text] of Object.entries(values)) {
      if (!(await this.box(label).count())) await this.reveal(label);
      await this.enter(label, text);
    }
  }

  /** name adds named values to a mapping. */
  async name(mapping, values) {
    for (const [name, text] of Object.entries(values)) {
      await this.enter(`Add to ${mapping}`, name);
      await this.enter(name, text);
    }
  }

  /** part adds a part to the template that is open. */
  async part(name, kind, settings) {
    await this.scope.getByText("Add a part", { exact: true }).click();
    await this.click(`Add ${kind}`);
    await this.enter(`Name of ${kind}`, name);
    await this.within(name).box(`Name of ${name}`).waitFor();
    await this.within(name).fill(settings);
  }

  /** yaml types into a box of several lines, and leaves it. */
  async yaml(label, text) {
    await this.box(label).press("Control+a"); // CodeMirror draws only the lines that are in view.
    await this.box(label).fill(text);
    await this.box(label).blur();
  }

  /** problemsAt are those that stand at a field. */
  problemsAt(label) {
    return this.scope
      .locator(".field", { has: this.view.page.getByRole("textbox", { name: label, exact: true }) })
      .locator(".problem");
  }
}
