import { unpack } from "./data.js";
import { h } from "./dom.js";
import { runReport } from "./run.js";
import { sweepReport } from "./sweep.js";
import { reportOfTwo } from "./two.js";

const about = unpack(document.getElementById("data").textContent);
const report = { run: runReport, sweep: sweepReport, two: reportOfTwo }[about.of];
document.getElementById("report").replaceChildren(...report(about).flat(Infinity).filter(Boolean));
document.body.append(h("script", { type: "text/plain", id: "ready" }));
