// The metric catalogue as `conclave explain` prints it.
#pragma once

#include <string>

namespace conclave {

/// The numbers that all families share, and how to list the others.
std::string metric_overview();

/// The results at or below a path, or with this last key. With `widely`, also outcomes' results with that key, and
/// those whose meaning has the word in its first clause. Empty if there are none.
std::string metrics_named(const std::string& name, bool widely);

/// The main figures with their paths and directions, and their meanings. With a `name`, only those that have it as
/// their name or label; the result is empty if none has.
std::string main_figures_text(const std::string& name = {});
/// The outcome that reports a built-in kind of work; empty if there is no such kind.
std::string outcome_of_work(const std::string& kind);
/// What a unit of a built-in kind of work is, and when it starts and ends.
std::string work_kind_text(const std::string& kind);

}  // namespace conclave
