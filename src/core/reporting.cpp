#include "core/reporting.hpp"

#include <algorithm>

#include "core/component_names.hpp"

namespace conclave {

namespace {

template <class Entry>
std::vector<Entry>& registry_of() {
  static std::vector<Entry> entries;
  return entries;
}

}  // namespace

bool add_phrases(std::initializer_list<Phrase> added) {
  // The first phrase for a name counts, so that of a user's event precedes that of a built-in namesake.
  std::vector<Phrase>& all = registry_of<Phrase>();
  all.insert(component_names().author() == ComponentAuthor::user ? all.begin() : all.end(), added);
  return true;
}

const std::vector<Phrase>& phrases() {
  return registry_of<Phrase>();
}

bool add_work_tracker(WorkTracker tracker) {
  registry_of<WorkTracker>().push_back(tracker);
  return true;
}

const std::vector<WorkTracker>& work_trackers() {
  return registry_of<WorkTracker>();
}

bool add_warning_source(const WarningSourceInfo& info) {
  auto& all = registry_of<WarningSourceInfo>();
  all.insert(std::find_if(all.begin(), all.end(), [&](const auto& other) { return other.name > info.name; }), info);
  return true;
}

const std::vector<WarningSourceInfo>& warning_sources() {
  return registry_of<WarningSourceInfo>();
}

}  // namespace conclave
