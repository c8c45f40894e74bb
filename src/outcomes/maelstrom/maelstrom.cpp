// What a run reports of the programs that it tested: how their clients' operations ended, and how many messages that
// took.

#include <fmt/format.h>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "words/maelstrom/events.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {
namespace {

class MaelstromOutcome final : public Outcome {
 public:
  MaelstromOutcome(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::sent}; }

  void observe(const Event& event) override {
    if (event.kind == EventKind::sent) {
      if (!event.record->as<NodeMessage>()) return;
      messages_++;
      between_servers_ += !is_client(event.agent) && (event.peer == kNobody || !is_client(event.peer));
    } else if (event.record->as<OperationBegun>()) {
      begun_++;
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      ok_ += ended->end == kOk, failed_ += ended->end == kFail;
    }
  }

  nlohmann::ordered_json value(const RunEnd&) const override {
    if (begun_ == 0) return {};
    return {{"operations", begun_},
            {"ok", ok_},
            {"fail", failed_},
            {"info", begun_ - ok_ - failed_},
            {"messages", messages_},
            {"between_servers", between_servers_},
            {"between_servers_per_operation", per_operation()}};
  }

  std::string summary(const RunEnd&) const override {
    if (begun_ == 0) return {};
    return fmt::format("{} operations: {} ok, {} fail, {} info · {:.2f} messages between servers for each", begun_, ok_,
                       failed_, begun_ - ok_ - failed_, per_operation());
  }

 private:
  bool is_client(AgentId agent) const { return roster_.group_of(agent).protocol == "maelstrom_client"; }
  double per_operation() const { return static_cast<double>(between_servers_) / static_cast<double>(begun_); }

  const Roster& roster_;
  std::uint64_t begun_ = 0, ok_ = 0, failed_ = 0;
  std::uint64_t messages_ = 0, between_servers_ = 0;
};

const bool registered = OutcomeCatalog::add<MaelstromOutcome>(
    {.name = "maelstrom", .family = "maelstrom", .summary = "client operations by result, and messages per operation"});

}  // namespace
}  // namespace conclave
