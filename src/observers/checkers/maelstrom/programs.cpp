// Checks that no external program ended before the run did, and that none wrote a line that is not a message.

#include <fmt/format.h>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {
namespace {

class Programs final : public Checker {
 public:
  Programs(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  void observe(const Event& event) override {
    if (const auto* real = event.record->as<ProgramInRealTime>()) real_time_ = real->why;
    const auto* fault = event.record->as<ProgramFault>();
    if (!fault || !story_.empty()) return;

    subject_ = {.agents = {event.agent}, .things = {}, .events = {event}};
    story_ = fmt::format("{} at {:.6f} s: {}", roster_.name(event.agent), seconds(event.time), fault->problem);
    const std::string& lines = fault->last_lines.text;
    for (std::size_t from = 0; from < lines.size();) {
      const std::size_t end = std::min(lines.find('\n', from), lines.size());
      story_ += "\n      | " + lines.substr(from, std::min(end - from, kShownMax));
      from = end + 1;
    }
  }

  Verdict conclude(const RunEnd&) override {
    std::string story = story_.empty() ? "all ran to the end and wrote nothing but messages" : story_;
    if (!real_time_.empty())
      story += fmt::format("; they lived in the machine's time ({}), so this run cannot be repeated", real_time_);

    std::uint64_t programs = 0;
    for (const Group& group : roster_.groups())
      if (traits_of(ProtocolKind::kName, group.protocol).external) programs += group.agents.count;
    return {.holds = story_.empty(),
            .detail = std::move(story),
            .judged = programs,
            .subject = subject_,
            .holds_without_cases = true};
  }

 private:
  static constexpr std::size_t kShownMax = 500;  ///< the most bytes of a line that a verdict shows

  const Roster& roster_;
  std::string story_;
  Subject subject_;
  std::string real_time_;  ///< the reason why programs ran in real time; empty if none did
};

const bool registered = CheckerCatalog::add<Programs>(
    {.name = "programs",
     .family = "maelstrom",
     .summary = "no program exits early or writes an invalid message",
     .about = "A case is an external program. The check also holds without one.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
