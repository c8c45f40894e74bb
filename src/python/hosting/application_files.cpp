// Examines the files of applications at the end of a run, before their folders are removed.

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
#include "core/text/wording.hpp"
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
    Advisories found;
    if (python_reads().wants_compiled_reads()) runtime("note_compiled_reads")();
    if (ApplicationOutputs* outputs = ApplicationOutputs::current()) outputs->collect(written_files(facts.roster));
    for (const Object& each : elements_of(runtime("changed_real_files")().get()))
      add_real_changes(each, facts.roster.name(each["agent"].as<AgentId>()), found);
    return found;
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

  static void add_real_changes(const Object& changes, const std::string& name, Advisories& found) {
    if (const auto folders = changes["partly_compared"].as<std::vector<std::string>>(); !folders.empty())
      found.note(
          "real_files_unchecked",
          fmt::format("compiled code of {} can have changed real files in {}, where there are too many to compare all",
                      name, first_file_names(folders)),
          {{"files", folders}});

    const auto files = changes["files"].as<std::vector<std::string>>();
    if (files.empty()) return;
    if (changes["is_attributed"].as<bool>()) {
      found.warn("real_file_changed",
                 fmt::format("compiled code of {} has changed {}, which no fault or new run resets: {}; let it write "
                             "to the working directory instead",
                             name, counted(files.size(), "real file"), first_file_names(files)),
                 {{"files", files}});
    } else {
      found.note(
          "real_files_unchecked",
          fmt::format("{} changed during the run; whether compiled code of an application did that is unknown, because "
                      "the temporary folder records no access times",
                      first_file_names(files)),
          {{"files", files}});
    }
  }
};

const bool registered = add_warning_source<ApplicationFiles>("application_files", "any");

}  // namespace
}  // namespace conclave::python
