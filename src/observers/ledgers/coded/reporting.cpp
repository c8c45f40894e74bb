// How the events of coded dissemination appear in reports, and the note about merged fragments that are lost together.

#include "core/reporting.hpp"

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "words/coded/messages.hpp"

namespace conclave {
namespace {

class MergedLosses final : public WarningSource {
 public:
  EventKinds interests() const override { return {EventKind::sent, EventKind::dropped}; }

  void observe(const Event& event) override {
    const std::uint32_t tag = event.type ? event.type->tag : 0;
    if (tag != kRecordTag<CodedDispersal> && tag != kRecordTag<CodedRelay>) return;
    if (event.kind == EventKind::dropped)
      lost_ += static_cast<DropReason>(event.amount) == DropReason::loss;
    else if (event.record)
      merged_ = merged_ || fragments_in(*event.record)->fragments.size() > 1;
  }

  Advisories advisories(const RunFacts&) const override {
    if (!merged_ || lost_ == 0) return {};
    return {.notes = {{"merged_losses",
                       fmt::format("`coded` lost {} fragments; `merge: false` loses each separately",
                                   counted(lost_, "message with all its", "messages with all their")),
                       {{"messages", lost_}}}}};
  }

 private:
  std::uint64_t lost_ = 0;
  bool merged_ = false;
};

const bool registered = add_warning_source<MergedLosses>("coded_merged_losses", "coded") &&
                        add_phrases({
                            {"coded_dispersed", "disperses a {kind} of {payload_bytes} bytes under the root {root}"},
                            {"coded_delivered", "decodes the broadcast of {@id.origin} with the root {root}"},
                            {"coded_rejected", "rejects the root {root} of {@id.origin}, which has no valid payload"},
                            {"coded_discarded", "discards {fragments} {reason} fragments"},
                            {"coded_limit_reached", "reaches the limit {limit} for a broadcast of {@id.origin}"},
                        });

}  // namespace
}  // namespace conclave
