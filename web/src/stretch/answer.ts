// The answer to "stretch". internal/view/stretch.go and internal/live/stretched explain each field.

export interface Stretch {
  possible: boolean;
  factor: number;
  account?: Account;
}

export interface Account {
  largest: number;
  share: number;
  known_from_s?: number;
  parts: Part[];
  spans: Span[];
}

export interface Part {
  name: string;
  largest: number;
  estimated_share_given_up: number;
}

export interface Span {
  from_s: number;
  to_s: number;
  factor: number;
}
