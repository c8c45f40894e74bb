// Builds the page into the source of the program: `npm ci && npm run build`. With `--check` it only says whether the
// page that is there is the one that would be built.
import { readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const here = (path) => new URL(path, import.meta.url);
const target = here("generated/report_page.inc");

const { outputFiles } = await build({
  entryPoints: [here("src/main.js").pathname, here("src/style.css").pathname],
  bundle: true,
  minify: true,
  write: false,
  outdir: "out",
  charset: "ascii",
  target: "es2020",
  legalComments: "none",
});
const part = (ending) => outputFiles.find((file) => file.path.endsWith(ending)).text.trim();

// A function, for `$&` in the code must stay what it is.
const page = readFileSync(here("src/page.html"), "utf8")
  .replace("/*style*/", () => part(".css"))
  .replace("/*script*/", () => part(".js").replaceAll("</script", "<\\/script"));

// Compilers limit the length of one literal; they join what stands side by side.
const pieces = page.match(/[^]{1,8000}/g).map((piece) => `R"page(${piece})page"\n`);
const built = pieces.join("");

if (process.argv.includes("--check")) {
  if (readFileSync(target, "utf8") !== built) {
    console.error("src/report/web/generated/report_page.inc is not what src/report/web builds: run `npm run build` there and commit it");
    process.exit(1);
  }
} else {
  writeFileSync(target, built);
}
