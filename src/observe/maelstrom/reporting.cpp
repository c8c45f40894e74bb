// How Maelstrom events appear in reports.

#include "core/reporting.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"operation_begun", "invokes {function} {value}"},
    {"operation_ended", "completes {function}: {end}, {value}"},
    {"program_fault", "fails: {problem}"},
});

}  // namespace
}  // namespace conclave
