/** Notices holds what the user must be told about the file. */
export class Notices {
  /** edit says why the last edit or undo did not happen, or what another program did to edits. */
  edit = "";
  /** connection says why the last call to the server failed. It lasts until a call succeeds. */
  connection = "";

  get all(): string[] {
    return [this.edit, this.connection].filter(Boolean);
  }

  /** withdraw takes back a notice that is shown elsewhere, such as beside a field. */
  withdraw(text: string): void {
    if (this.edit === text) this.edit = "";
  }
}
