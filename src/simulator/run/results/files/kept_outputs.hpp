// Puts the files that applications have written into a run folder.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <vector>

#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/input_copy.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

/// Writes the current ApplicationOutputs, and adds their note. Returns their list for verdict.json, which is null if
/// there are none. Throws OutputError.
inline nlohmann::ordered_json write_kept_outputs(const std::filesystem::path& folder, Advisories& advisories) {
  nlohmann::ordered_json list;
  const ApplicationOutputs* outputs = ApplicationOutputs::current();
  if (!outputs) return list;

  for (const auto& [name, content] : outputs->kept()) {
    const InputCopy kept{std::filesystem::path(kOutputCopies) / name, {}, scenario_hash(content)};
    Output file(prepare_input_copy(folder, kept));
    file.write(content);
    file.close();
    list.push_back({{"copy", kept.copy.string()}, {"hash", kept.hash}});
  }

  if (const auto note = outputs->note(kOutputCopies)) advisories.notes.push_back(*note);
  return list;
}

}  // namespace conclave
