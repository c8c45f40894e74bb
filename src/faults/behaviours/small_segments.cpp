// Small segments: the bytes that an agent writes to a stream arrive in several parts. TCP keeps no boundaries between
// writes, so a receiver must find the end of each message itself.

#include "core/faults/stream_segmenter.hpp"
#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

class SmallSegments final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    std::optional<std::uint64_t> bytes;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "bytes", &Options::bytes, "the size of the segments; by default each write is cut in up to three places",
          {.least = std::uint64_t{1}});
      return table;
    }
  };
  SmallSegments(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("small_segments", deployment, options.window()), segment_bytes_(options.bytes) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (!acts(view)) return forward(view, input, out);
    Segmenter segmenter(view, *this, out);
    forward(segmenter.view(), input, out);
  }

 private:
  class Segmenter final : public StreamSegmenter {
   public:
    Segmenter(const View& outer, SmallSegments& behaviour, Outbox& out)
        : StreamSegmenter(outer), behaviour_(behaviour), out_(out) {}
    void add_cuts(AgentId peer, std::uint64_t size_bytes, std::set<std::uint64_t>& offsets) override {
      offsets.merge(behaviour_.cut(peer, size_bytes, out_));
    }

   private:
    SmallSegments& behaviour_;
    Outbox& out_;
  };

  /// The first cut divides any header, and the last one any body or terminator.
  std::set<std::uint64_t> cut(AgentId peer, std::uint64_t size_bytes, Outbox& out) {
    std::set<std::uint64_t> offsets;
    if (const std::uint64_t step = segment_bytes_.value_or(0); step > 0) {
      for (std::uint64_t offset = step; offset < size_bytes; offset += step) offsets.insert(offset);
    } else if (size_bytes > 1) {
      offsets = {1, 1 + draws().below(size_bytes - 1), size_bytes - 1};
    }
    if (!offsets.empty()) inject(out, "sent a write in several segments", {}, peer, offsets.size() + 1);
    return offsets;
  }

  const std::optional<std::uint64_t> segment_bytes_;
};

const bool registered = BehaviourCatalog::add<SmallSegments>(
    {.name = "small_segments",
     .family = "any",
     .summary = "sends each write to a stream or socket of Python in several segments",
     .benign = true,
     .about = "Each write is cut after its first byte, at a random place and before its last byte, or else every "
              "`bytes` bytes. A receiver that is waiting reads each segment separately, as TCP allows. Nothing is lost "
              "or reordered. This finds code that takes one `recv()` for one message.",
     .example = "- { behaviour: small_segments, agents: \"replica[0]\" }",
     .traits = {.fault = {.kind = BenignFault::segments}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
