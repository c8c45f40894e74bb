// Bounded buffers: no buffer of a layer holds more than its bound, whatever arrives. Layers say when a buffer is fuller
// than it ever was.

#include <map>

#include "checkers/delivery_checker.hpp"
#include "core/text/wording.hpp"

namespace conclave {
namespace {

class BoundedBuffers final : public DeliveryChecker {
 public:
  struct Options {
    std::optional<std::uint64_t> most;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "most", &Options::most, "maximum number of messages in any buffer; each buffer's own bound if not given",
          {.least = 1});
      return table;
    }
  };
  BoundedBuffers(const Options& options, const RunFacts& facts) : DeliveryChecker({}, facts), most_(options.most) {}

  bool reads_record(const RecordType& kind) const override { return is_kind_among<BufferLevel>(kind); }

  void observe(const Event& event) override {
    const auto* level = event.record->as<BufferLevel>();
    if (!level || !judges(event.agent)) return;
    std::uint64_t& highest = highest_[level->buffer];
    highest = std::max(highest, level->level);
    const std::uint64_t bound = std::min(level->bound, most_.value_or(level->bound));
    if (level->level > bound)
      fail(fmt::format("{} of {} held {} at {:.6f} s, {} at most are allowed", level->buffer,
                       roster().name(event.agent), counted(level->level, "message"), seconds(event.time), bound),
           {{event.agent}, {}, {event}}, "overflow",
           {{"buffer", level->buffer}, {"level", level->level}, {"bound", bound}});
  }

  Verdict conclude(const RunEnd&) override {
    std::string fullest;
    for (const auto& [buffer, level] : highest_)
      fullest += fmt::format("{}{} {}", fullest.empty() ? "" : ", ", level, buffer);
    Verdict result =
        verdict(fullest.empty() ? "no buffer was used" : fmt::format("at most {}", fullest), highest_.size());
    result.holds_without_cases = true;
    return result;
  }

 private:
  const std::optional<std::uint64_t> most_;
  std::map<std::string, std::uint64_t> highest_;
};

const bool registered = CheckerCatalog::add<BoundedBuffers>(
    {.name = "bounded_buffers",
     .family = "delivery",
     .summary = "no buffer of a layer exceeds its bound",
     .about = "A case is a kind of buffer that was used. The bound also holds without one.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
