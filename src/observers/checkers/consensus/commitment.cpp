// Commitment: what must be agreed on was agreed on, word for word. When the layer `committed` of an honest agent lets a
// message go or in, an honest replica has executed a request about that very message: then all honest replicas have it
// on record. So a sender that changes a message after the vote, or has none, deceives nobody.

#include "words/consensus/commitment.hpp"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"

namespace conclave {
namespace {

class Commitment final : public Checker {
 public:
  Commitment(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageRecorded, MessageCommitted, MessageAdmitted, MessageRefused>(kind);
  }

  void observe(const Event& event) override {
    if (!scope_.covers(event.agent)) return;
    dispatch<MessageRecorded, MessageCommitted, MessageAdmitted, MessageRefused>(
        *event.record, Overload{
                           [&](const MessageRecorded& recorded) {
                             recorded_.insert({recorded.sender, recorded.message});
                           },
                           [&](const MessageCommitted& message) { expect(event, "sends", event.agent, message); },
                           [&](const MessageAdmitted& message) {
                             admitted_++;
                             expect(event, "believes", message.from, message);
                           },
                           [&](const MessageRefused&) { refused_++; },
                       });
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(admitted_);
    if (admitted_ == 0) return {false, fmt::format("no message has been let in, {} refused", refused_), 0};
    return {.detail = fmt::format("{} accepted, each as honest replicas agreed; {} refused",
                                  counted(admitted_, "message"), refused_),
            .judged = admitted_};
  }

 private:
  template <class Told>
  void expect(const Event& event, std::string_view does, AgentId sender, const Told& told) {
    if (recorded_.contains({sender, told.message})) return;
    violation_.note(fmt::format("{} {} a message `{}` of {} at {:.6f} s that no honest replica has on record",
                                roster_.name(event.agent), does, told.kind, roster_.name(sender), seconds(event.time)),
                    {{event.agent, sender}, {}, {event}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  std::set<std::pair<AgentId, Digest>> recorded_;  ///< senders and their messages
  std::uint64_t admitted_ = 0;
  std::uint64_t refused_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Commitment>(
    {.name = "commitment",
     .family = "consensus",
     .summary = "messages that need agreement are accepted only in the agreed form",
     .about = "A case is a message that an honest agent's layer accepts.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
