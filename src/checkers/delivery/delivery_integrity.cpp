// Integrity of delivery: what is handed over as somebody's message, that author has written, for this receiver, and
// with this content. It holds between all who have not lied, also if they have crashed and forgotten.

#include <map>

#include "checkers/delivery_checker.hpp"
#include "core/fault_events.hpp"
#include "core/packed_table.hpp"
#include "observe/agent_table.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {
namespace {

class DeliveryIntegrity final : public DeliveryChecker {
 public:
  DeliveryIntegrity(const NoOptions&, const RunFacts& facts) : DeliveryChecker({}, facts), authors_(facts.roster) {}

  void observe(const Event& event) override {
    if (const auto* fault = event.record->as<FaultInjected>()) {
      if (fault_class_of(fault->behaviour) == FaultClass::byzantine) authors_[event.agent].lies = true;
    } else if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      PackedList<Written>& all = authors_[event.agent].written[submitted->life];
      if (submitted->number == all.size() + 1) all.push_back(written_of(*submitted));
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      if (author(event.agent).lies || author(received->message.author).lies) return;
      received_++;
      judge(event, *received);
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::string detail = fmt::format("{} copies of messages received, each as its author wrote it", received_);
    return with_comparisons(verdict(detail, received_), {.held = received_});
  }

 private:
  struct Written {
    std::uint64_t content;
    std::uint64_t first, count;  ///< of the range of its receivers, or of their positions in listed_
    std::uint64_t is_list;
  };

  struct Author {
    bool lies = false;                                     ///< it may write anything
    std::map<std::uint64_t, PackedList<Written>> written;  ///< by life
  };

  const Author& author(AgentId id) const { return authors_[id]; }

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
    const auto& lives = author(name.author).written;
    const auto life = lives.find(name.life);
    const auto what = [&](std::string_view wrong) {
      fail(fmt::format("{} was handed {} at {:.6f} s, {}", roster().name(event.agent), text(name), seconds(event.time),
                       wrong),
           about(event, name));
    };
    if (life == lives.end() || name.number == 0 || name.number > life->second.size())
      return what("which its author never wrote");
    const Written written = *life->second.get(name.number - 1);
    if (written.content != received.content) return what("but with another content than its author wrote");
    if (!is_for(written, event.agent)) return what("which was not for it");
  }

  AgentTable<Author> authors_;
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
