// The page of the live view. Page and Run hold its state, Scene draws the map, and components show the rest.
import { render } from "preact";
import { App } from "./App";
import { Page } from "./page";

render(<App page={new Page()} />, document.body);
