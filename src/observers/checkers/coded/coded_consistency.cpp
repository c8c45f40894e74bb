// The safety of coded dissemination, for honest members:
//
//   consistency      all that decode a root deliver the same payload, or all reject it
//   integrity        the payload of an honest origin's root is the one that it encoded
//   no duplication   a member decodes a root once, unless it was down in between and may have lost its state

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/quorum.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "words/coded/events.hpp"

namespace conclave {
namespace {

class CodedConsistency final : public Checker {
 public:
  CodedConsistency(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), timeline_(facts) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || is_kind_among<CodedDelivered, CodedRejected, CodedDispersed>(kind);
  }

  void observe(const Event& event) override {
    if (timeline_.observe(event) || !roster_.truthful(event.agent)) return;

    dispatch_to(
        *event.record, [&](const CodedDelivered& said) { on_decoded(event, said.id, said.root, said.payload); },
        [&](const CodedRejected& said) { on_decoded(event, said.id, said.root, std::nullopt); },
        [&](const CodedDispersed& said) { compare(event, said.id, said.root, said.payload).dispersed = true; });
  }

  Verdict conclude(const RunEnd&) override {
    // Where messages take no time, a delivery can precede the dispersal in the same instant.
    for (const auto& [digest, root] : roots_)
      if (roster_.truthful_at(root.origin, root.first.time) && !root.dispersed)
        violation_.note(
            fmt::format("integrity: {} {} for the root {}, which {} never signed", roster_.name(root.first.agent),
                        result_text(root.payload), digest.text(), roster_.name(root.origin)),
            {{root.first.agent}, {}, {root.first}});

    const std::uint64_t judged = deliveries_ + rejections_;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {true, "nothing was judged: no honest member decoded a broadcast", 0};
    return {true,
            fmt::format("{}, {}, {}", counted(roots_.size(), "root"), counted(deliveries_, "delivery", "deliveries"),
                        counted(rejections_, "rejection")),
            judged};
  }

 private:
  struct Root {
    AgentId origin;
    EventPlace first;
    std::optional<Digest> payload;  ///< the payload of the first event; nothing for a rejection
    VoteSet decoded{};              ///< the members that have decoded it
    bool dispersed = false;         ///< whether an honest origin has dispersed it
  };

  static std::string result_text(const std::optional<Digest>& payload) {
    return payload ? "has the payload " + payload->text() : "finds no valid payload";
  }

  Root& compare(const Event& event, const GossipId& id, const Digest& digest, const std::optional<Digest>& payload) {
    Root& root = roots_.try_emplace(digest, Root{id.origin, event, payload}).first->second;
    if (root.payload != payload)
      violation_.note(
          fmt::format("{}: for the root {} of {}, {} {} at {:.6f} s, but {} {} at {:.6f} s",
                      roster_.truthful(id.origin) ? "integrity" : "consistency", digest.text(), roster_.name(id.origin),
                      roster_.name(event.agent), result_text(payload), seconds(event.time),
                      roster_.name(root.first.agent), result_text(root.payload), seconds(root.first.time)),
          {{event.agent, root.first.agent}, {}, {root.first, event}});
    return root;
  }

  void on_decoded(const Event& event, const GossipId& id, const Digest& digest, const std::optional<Digest>& payload) {
    std::uint64_t& count = payload ? deliveries_ : rejections_;
    count++;
    Root& root = compare(event, id, digest, payload);

    const AgentRange group = roster_.group_of(event.agent).agents;
    if (root.decoded.add(group.rank(event.agent), group.count)) return;
    const TimeWindow since{root.first.time, event.time + Duration(1)};
    if (timeline_.lost_inputs(event.agent, since) || timeline_.lost_state(event.agent, since)) return;
    violation_.note(fmt::format("no duplication: {} decoded the root {} of {} again at {:.6f} s",
                                roster_.name(event.agent), digest.text(), roster_.name(id.origin), seconds(event.time)),
                    {{event.agent}, {}, {root.first, event}});
  }

  const Roster& roster_;
  FaultTimeline timeline_;
  std::map<Digest, Root> roots_;
  std::uint64_t deliveries_ = 0;
  std::uint64_t rejections_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<CodedConsistency>(
    {.name = "coded_consistency",
     .family = "coded",
     .summary = "honest members deliver the same payload for a root, once, or all reject it",
     .about = "Compares what honest members decode for each signed root. If the origin is honest, that must be the "
              "payload that it encoded. A member that never gets enough fragments is not judged. A case is a root that "
              "an honest member delivers or rejects.",
     .example = "checks: [coded_consistency]",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
