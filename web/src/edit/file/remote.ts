import { type Client, query, refusal } from "../../client";
import type { SavedFile } from "../answers";

const statusConflict = 409;

/** RemoteFile reads, polls and writes the file on the server. */
export class RemoteFile {
  /** id is that of the file which the page has opened. */
  private id = "";
  private polling?: Promise<SavedFile>;

  /** The signal closed aborts reads and polls, but never a write. */
  constructor(
    private readonly client: Client,
    private readonly closed: AbortSignal,
  ) {}

  /** send makes a call, which the server refuses if it serves another file by now. */
  send(call: string, body?: object, signal?: AbortSignal): Promise<Response> {
    const separator = call.includes("?") ? "&" : "?";
    const file = this.id && `${separator}file=${this.id}`;
    return this.client.send(`edit/${call}${file}`, body, signal);
  }

  async read(): Promise<SavedFile> {
    const file = await this.get("file");
    this.id = file.id;
    return file;
  }

  /**
   * poll waits a while for the file or its history to differ from the known one. It returns nothing
   * if it is interrupted, and the next poll then goes on waiting for the same answer.
   */
  async poll(known: SavedFile, interruption: Promise<void>): Promise<SavedFile | undefined> {
    const call = query("file", { known: known.revision, history: known.history.stamp });
    const answer = this.polling ?? this.get(call);
    this.polling = undefined;
    const file = await Promise.race([answer, interruption]);
    if (file) return file;
    this.polling = answer;
    return undefined;
  }

  /** write saves a text. It returns nothing if the file's revision is no longer base. */
  async write(text: string, base: string): Promise<SavedFile | undefined> {
    this.polling = undefined; // The answer to an earlier poll would be out of date.
    try {
      const response = await this.send("save", { text, base });
      return await response.json();
    } catch (error) {
      if (refusal(error).status === statusConflict) return undefined;
      throw error;
    }
  }

  private async get(call: string): Promise<SavedFile> {
    const response = await this.send(call, undefined, this.closed);
    return response.json();
  }
}
