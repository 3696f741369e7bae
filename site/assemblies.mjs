// Collects the assemblies and XML comments of the packages from the last build, so that DocFX compiles nothing.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { fail, filesIn, read, stage } from "./files.mjs";

// These repeat the API of Confluent's packages, under Confluent's names.
const withoutReference = ["Sluice.Confluent", "Sluice.Confluent.SchemaRegistry"];
// These are no packages of their own, but have public types, such as TopicPartition and Uuid.
const common = ["Sluice.Protocol", "Sluice.Protocol.Messages"];

export function stageAssemblies() {
  const folders = readdirSync("src/packages", { withFileTypes: true }).filter(entry => entry.isDirectory());
  const packages = folders.map(folder => folder.name).filter(name => !withoutReference.includes(name));
  const documented = [...packages, ...common];
  const references = [];
  for (const name of documented) {
    const folder = `${folderOf(name)}/bin/Debug/net11.0`;
    for (const file of [`${name}.dll`, `${name}.xml`]) {
      if (!existsSync(`${folder}/${file}`)) fail(`${folder}/${file} is missing. First run: dotnet build Sluice.slnx`);
      cpSync(`${folder}/${file}`, `${stage}/assemblies/${file}`);
    }
    references.push(...filesIn(folder, ".dll"), ...restoredAssemblies(name));
  }

  const byName = new Map([...references, ...aspNetAssemblies()].map(file => [basename(file), file]));
  for (const [name, file] of byName) {
    if (!existsSync(`${stage}/assemblies/${name}`)) cpSync(file, `${stage}/assemblies/${name}`);
  }
  return documented.map(name => `assemblies/${name}.dll`);
}

const folderOf = project => `src/${common.includes(project) ? "common" : "packages"}/${project}`;

/** A library's build does not copy the assemblies of its NuGet packages. */
function restoredAssemblies(project) {
  const assets = JSON.parse(read(`${folderOf(project)}/obj/project.assets.json`));
  return Object.entries(assets.targets["net11.0"])
    .filter(([, library]) => library.type === "package")
    .flatMap(([id, library]) => Object.keys(library.runtime ?? {}).map(file => join(assets.libraries[id].path, file)))
    .filter(file => file.endsWith(".dll"))
    .map(file => join(assets.project.restore.packagesPath, file));
}

function aspNetAssemblies() {
  const runtimes = execFileSync("dotnet", ["--list-runtimes"], { encoding: "utf8" });
  const [, version, folder] = [...runtimes.matchAll(/^Microsoft\.AspNetCore\.App (11\.\S+) \[(.*)\]/gm)].at(-1);
  return filesIn(join(folder, version), ".dll");
}
