// Collects the files of applications at the end of a run, before their folders are removed.

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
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

const bool registered = add_warning_source<ApplicationFiles>("application_files", "any");

}  // namespace
}  // namespace conclave::python
