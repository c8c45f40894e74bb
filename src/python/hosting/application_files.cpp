// Collects the files of applications and of other components at the end of a run, before their folders are removed.

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
#include "python/cpython/native.hpp"
#include "python/guards/failures.hpp"
#include "python/guards/final_advisories.hpp"
#include "python/library.hpp"
#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/scenario/python/python_reads.hpp"

namespace conclave::python {
namespace {

class ApplicationFiles final : public FinalAdvisories {
 protected:
  Advisories collect(const RunFacts& facts) const override {
    if (python_reads().wants_compiled_reads()) runtime("note_compiled_reads")();
    if (ApplicationOutputs* outputs = ApplicationOutputs::current()) outputs->collect(written_files(facts.roster));
    return {};
  }

 private:
  static std::vector<ApplicationOutputs::Written> written_files(const Roster& roster) {
    std::vector<ApplicationOutputs::Written> files;
    for (const Object& each : elements_of(runtime("written_files")().get())) {
      const auto id = each["agent"].as<AgentId>();
      const Group& group = roster.group_of(id);
      const auto [path] = each["path"].as<Bytes>();
      files.push_back(
          {fmt::format("{}-{}/{}", group.name, index(id) - index(group.agents.first), each["name"].as<std::string>()),
           path, each["holds_data"].as<bool>()});
    }
    return files;
  }
};

/// The argument is a function that returns a `WrittenFile` for each file. It is called only for a result folder.
void keep_component_files(Arguments given) {
  ApplicationOutputs* outputs = ApplicationOutputs::current();
  if (!outputs) return;

  std::vector<ApplicationOutputs::Written> files;
  for (const Object& each : elements_of(to_python(given[0])().get()))
    files.push_back({each["name"].as<std::string>(), each["path"].as<Bytes>().content, each["holds_data"].as<bool>()});
  outputs->add(files);
}

const bool registered = add_warning_source<ApplicationFiles>("application_files", "any") &&
                        add_native<1>("keep_component_files", [](Arguments given) { keep_component_files(given); });

}  // namespace
}  // namespace conclave::python
