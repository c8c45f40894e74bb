// Integrity of delivery: what is handed over as somebody's message, that author has written, for this receiver, and
// with this content. It holds between all who have not lied, also if they have crashed and forgotten.

#include "checkers/delivery_checker.hpp"
#include "core/containers/packed_table.hpp"
#include "core/faults/fault_events.hpp"
#include "core/text/wording.hpp"
#include "observe/delivery/author_lists.hpp"
#include "observers/ledgers/agent_table.hpp"

namespace conclave {
namespace {

class DeliveryIntegrity final : public DeliveryChecker {
 public:
  DeliveryIntegrity(const NoOptions&, const RunFacts& facts) : DeliveryChecker({}, facts), lies_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<FaultInjected, MessageSubmitted, MessageReceived>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* fault = event.record->as<FaultInjected>()) {
      if (standing_under(fault->behaviour) == Standing::byzantine) lies_[event.agent] = true;
    } else if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      if (submitted->number == written_.size(event.agent, submitted->life) + 1)
        written_.push_back(event.agent, submitted->life, written_of(*submitted));
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      if (lies(event.agent) || lies(received->message.author)) return;
      received_++;
      judge(event, *received);
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::string detail = fmt::format("{} received, each as its author wrote it", counted(received_, "message"));
    return with_comparisons(verdict(detail, received_), {.held = received_});
  }

 private:
  struct Written {
    std::uint64_t content;
    std::uint64_t first, count;  ///< of the range of its receivers, or of their positions in listed_
    std::uint64_t is_list;
  };

  bool lies(AgentId id) const { return lies_[id]; }

  Written written_of(const MessageSubmitted& submitted) {
    const Addressees& to = submitted.to;
    if (to.list.empty()) return {submitted.content, index(to.first), to.count, 0};
    for (const AgentId id : to.list) listed_.push_back(index(id));
    return {submitted.content, listed_.size() - to.list.size(), to.list.size(), 1};
  }

  bool is_for(const Written& written, AgentId id) const {
    const std::uint64_t end = written.first + written.count;
    if (!written.is_list) return index(id) >= written.first && index(id) < end;
    const std::uint64_t at =
        listed_.partition_point(written.first, end, [&](std::uint64_t to) { return to < index(id); });
    return at < end && listed_.get(at) == index(id);
  }

  void judge(const Event& event, const MessageReceived& received) {
    const MessageName& name = received.message;
    const auto what = [&](std::string_view wrong) {
      fail(fmt::format("{} was handed {} at {:.6f} s, {}", roster().name(event.agent), text(name), seconds(event.time),
                       wrong),
           about(event, name));
    };
    const std::optional<Written> written = written_.get(name.author, name.life, name.number - 1);
    if (!written) return what("which its author never wrote");
    if (written->content != received.content) return what("but with another content than its author wrote");
    if (!is_for(*written, event.agent)) return what("which was not for it");
  }

  AgentTable<std::uint8_t> lies_;  ///< such an agent may write anything
  AuthorLists<Written> written_;
  PackedTable<std::uint64_t> listed_;
  std::uint64_t received_ = 0;
};

const bool registered = CheckerCatalog::add<DeliveryIntegrity>(
    {.name = "delivery_integrity",
     .family = "delivery",
     .summary = "every delivered message is unaltered and was addressed to its receiver",
     .about = "A case is a delivery between honest agents.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
