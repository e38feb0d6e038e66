import { type Edit, isTextEdit } from "./yaml/edit";
import { merged } from "./yaml/merge";
import { Source } from "./yaml/source";
import { changed, membersOf, same, type Value, valueAt } from "./yaml/value";

/** Step is a change of the text that undo takes back. */
export interface Step {
  before: string;
  after: string;
  /** valueBefore is what the text meant. It is missing if the step may have changed comments. */
  valueBefore?: Value;
}

export const maxSteps = 200;

/** History undoes and redoes steps, and leaves alone what other programs have changed since. */
export class History {
  private done: Step[] = [];
  private undone: Step[] = [];

  get canUndo(): boolean {
    return this.done.length > 0;
  }

  get canRedo(): boolean {
    return this.undone.length > 0;
  }

  /**
   * record notes the step that some edits made, and returns the text to go on with. If the edits
   * change a value back, that is the earlier text, with the quotes and aliases that it had.
   */
  record(before: Source, after: Source, edits: Edit[]): Source {
    if (after.text === before.text) return after;
    if (edits.some(isTextEdit)) {
      this.add({ before: before.text, after: after.text });
      this.undone = [];
      return after;
    }
    const values = equivalents(after.root.value, edits[edits.length - 1]);
    const earlier = this.earlierText(before.text, values);
    const result = earlier === undefined ? after : new Source(earlier, after);
    if (result.text !== before.text) {
      this.add({ before: before.text, after: result.text, valueBefore: before.root.value });
      this.undone = [];
    }
    return result;
  }

  add(step: Step): void {
    this.done.push(step);
    if (this.done.length > maxSteps) this.done.shift();
  }

  undo(current: Source): Source {
    return revertLast(this.done, this.undone, current);
  }

  redo(current: Source): Source {
    return revertLast(this.undone, this.done, current);
  }

  /** ledTo says whether a step that was made since the text base ended with the given text. */
  ledTo(base: string, text: string): boolean {
    const first = this.done.findLastIndex((step) => step.before === base);
    return this.done.slice(first).some((step) => step.after === text);
  }

  /** takeSince removes and returns the steps that were made since the text base. */
  takeSince(base: string): Step[] {
    const first = this.done.findLastIndex((step) => step.before === base);
    return first < 0 ? [] : this.done.splice(first);
  }

  /**
   * earlierText finds the latest text that meant one of the values. The search stops at typed YAML
   * and at changes from outside, because going back further could lose comments.
   */
  private earlierText(current: string, values: Value[]): string | undefined {
    let text = current;
    for (const step of this.done.toReversed()) {
      if (step.valueBefore === undefined || step.after !== text) break;
      if (values.some((value) => same(value, step.valueBefore))) return step.before;
      text = step.before;
    }
    return undefined;
  }
}

/** revertLast takes back the last step of one stack, and puts the opposite step on the other. */
function revertLast(from: Step[], to: Step[], current: Source): Source {
  const step = from.pop();
  if (!step) return current;
  const result = merged(step.after, step.before, current);
  if (!result) {
    throw new Error(
      "That step was skipped because its lines have since been changed outside this page.",
    );
  }
  const valueBefore = step.valueBefore === undefined ? undefined : current.root.value;
  to.push({ before: current.text, after: result.text, valueBefore });
  return result;
}

/** equivalents returns a value, and its variants without the parents that an edit has emptied. */
function equivalents(value: Value, edit: Edit): Value[] {
  const values = [value];
  if (!("remove" in edit)) return values;
  let pruned = value;
  let parent = edit.remove.slice(0, -1);
  while (typeof parent.at(-1) === "string" && !membersOf(valueAt(pruned, parent)).length) {
    values.push(changed(pruned, { set: parent, to: null }));
    pruned = changed(pruned, { remove: parent });
    values.push(pruned);
    parent = parent.slice(0, -1);
  }
  return values;
}
