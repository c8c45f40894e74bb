// How membership events appear in reports and time series.

#include "core/reporting.hpp"

#include "words/membership/events.hpp"

namespace conclave {

namespace {

/// One member's suspicion of another is done when it ends in a declaration, and has failed when it is refuted.
bool track_suspicions(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t observer = index(event.agent);
  if (const auto* suspected = record.as<MemberSuspected>()) {
    log.begin("suspicions", {observer, index(suspected->member)});
  } else if (const auto* dead = record.as<MemberDead>()) {
    log.end("suspicions", {observer, index(dead->member)});
  } else if (const auto* alive = record.as<MemberAlive>()) {
    log.end("suspicions", {observer, index(alive->member)}, false);
  } else {
    return false;
  }
  return true;
}

bool register_membership_reporting() {
  add_work_tracker(track_suspicions);
  return add_phrases({
      {"claim_refuted", "announces that it is alive, with incarnation {incarnation}"},
      {"member_alive", "lists {@member} as alive again (incarnation {incarnation})"},
      {"member_dead", "lists {@member} as dead (incarnation {incarnation}, reported by {@accuser})"},
      {"member_suspected", "suspects {@member} for up to {~timeout} (incarnation {incarnation}, raised by {@accuser})"},
      {"membership_started", "begins with a list of {members} live members"},
      {"probe_failed", "gets no answer to its probe of {@member}"},
      {"suspicion_confirmed", "cuts its timeout for {@member} to {~timeout} (confirmed by {@accuser})"},
  });
}

const bool registered = register_membership_reporting();

}  // namespace

}  // namespace conclave
