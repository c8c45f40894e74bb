// How membership events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"claim_refuted", "announces that it is alive, with incarnation {incarnation}"},
    {"member_alive", "lists {@member} as alive again (incarnation {incarnation})"},
    {"member_dead", "lists {@member} as dead (incarnation {incarnation}, reported by {@accuser})"},
    {"member_suspected", "suspects {@member} for up to {~timeout} (incarnation {incarnation}, raised by {@accuser})"},
    {"membership_started", "begins with a list of {members|live member}"},
    {"probe_failed", "gets no answer to its probe of {@member}"},
    {"suspicion_confirmed", "cuts its timeout for {@member} to {~timeout} (confirmed by {@accuser})"},
});

const bool membership_stages_registered =
    add_work_path({.family = "membership",
                   .thing = "",
                   .name = "the failure of {1}",
                   .stages = {{"", "", "", "a probe to fail", WorkStage::Mark::failure},
                              {"member_suspected", "member", "", "the suspicion to time out"},
                              {"member_dead", "member", "", "the news of the declaration"},
                              {"member_dead", "member", "", "", WorkStage::Mark::at_receiver}},
                   .needs_kind = true});

}  // namespace
}  // namespace conclave
