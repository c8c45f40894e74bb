// How Maelstrom events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"operation_begun", "invokes {function} {value}"},
    {"operation_ended", "completes {function}: {end}, {value}"},
    {"program_fault", "fails: {problem}"},
});

const bool maelstrom_stages_registered =
    add_work_path({.family = "maelstrom",
                   .thing = "",
                   .name = "the operation of {1}",
                   .stages = {{"operation_begun", "", "process", "a reply"}, {"operation_ended", "", "process"}}});

}  // namespace
}  // namespace conclave
