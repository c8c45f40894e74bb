// A link that the pairs of agents share equally, at a cost that does not depend on the sizes of their messages.
//
// A message is a fluid body followed by its last packet. Packets pass first in, first out, and bodies stand still
// meanwhile. A body that comes more slowly than an equal share is *paced*: it takes only the rate at which it comes.
// All other bodies *share* the rest on one virtual clock (Parekh and Gallager 1993). A *tag* is a time on that clock.
// The owner keeps one for each pair: the tag from which the next byte of that pair may pass.
//
// Each priority has its own virtual clock. Its packets and sharing bodies stop the priorities below it, and its paced
// bodies leave them the rest of the rate. After a pause, these bodies also hold the lower priorities back until they
// could have made up for it. A body of weight m stands for the bodies of m pairs that have the same tag.
//
// The owner calls advance() before each input, and serve() at next_due(). An input takes amortised logarithmic time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "core/time.hpp"
#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

class FairLink {
 public:
  /// Work is time at the link's reference rate, in units of 2^-16 ns. A tag of 0 stands for a pair without a history.
  __extension__ using Tag = __int128;
  using BodyId = std::uint32_t;
  static constexpr BodyId kNoBody = UINT32_MAX;

  struct NewBody {
    Tag after = 0;                    ///< The tag of its pair.
    std::uint64_t message_bytes = 0;  ///< The size of the whole message, which must be above that of a packet.
    Time until{};                     ///< When its last bit is expected to reach the link.
    std::uint32_t weight = 1;
    std::uint32_t item = 0;  ///< The owner's name for it.
    std::uint8_t priority = 0;
  };

  /// What the next link must know about a body that begins now, or whose expected end has moved far.
  struct Estimate {
    BodyId body;
    std::uint32_t item;
    Time until;
    std::uint64_t bytes_left;  ///< Only a revision has it: the bytes of the body that have not passed.
    std::uint32_t revision;    ///< It is 0 for a body that begins.
    bool is_slowed;            ///< True if the body ends later here than at the link before.
  };

  struct ServedBody {
    BodyId id;
    std::uint32_t item;
    bool is_open;
    Tag end;  ///< An open body has none, because nothing of its pair can wait for it.
  };

  /// For how long bodies will keep the link busy between clock() and some time, and when that ends.
  struct Outlook {
    Duration busy{};
    Time ends{};
  };

  /// Begins a busy period. `rate` is read at the link's own time plus `offset`. Requires idle().
  void restart(Time at, const LinkRate& rate, Duration offset, bool gives_estimates);

  /// True if no body and no packet waits. The owner may then forget the tags of its pairs.
  bool idle() const { return bodies_left_ == 0 && packets_left_ == 0; }
  /// True if it is idle, and all bodies have been closed.
  bool empty() const { return idle() && free_.size() == bodies_.size(); }
  /// The link's time is given away up to here.
  Time clock() const { return clock_; }
  /// True if several bodies are in service and fill the link.
  bool is_saturated() const { return level(top_).weight > 0 && level(top_).weight + paced_ > 1; }
  /// False if a packet costs its pair nothing, so that the owner need not look for the pair's tag.
  bool is_contended(std::uint8_t priority) const;
  /// The later of a tag and the virtual clock.
  Tag present(Tag tag, std::uint8_t priority) const { return std::max(tag, level(priority).virtual_time); }

  /// Serves bodies up to this time, or until the link has output or is idle.
  void advance(Time now);

  BodyId begin(const NewBody& body);
  /// The link before this one has changed its estimate. So many bytes have not come yet. The body goes on
  /// only from the tag `after`.
  void revise(BodyId id, Time until, std::uint64_t bytes_left, Tag after = 0);
  /// The tag at which an open body will be through, or 0 if it keeps up with the link before.
  Tag end_of(BodyId id) const;
  /// The last packets of so many copies have come. Returns the tag at which the body is through. After the last copy,
  /// `id` is void.
  Tag close(BodyId id, std::uint32_t copies);
  /// Leaves an open body almost no work, because its other bytes will not come. It keeps its place in its pair.
  void shorten(BodyId id);
  /// Removes a body whose last packets will not come. Requires that it has not been closed for all copies.
  void withdraw(BodyId id);

  /// True if a packet of a pair with this tag is next. The owner may then pass it at clock(), instead of adding it.
  bool may_pass(Tag after, std::uint8_t priority) const;
  /// The tag of a pair after a further packet. Ask before the packet is added.
  Tag tag_after_packet(Tag after, std::uint64_t bytes, std::uint8_t priority) const;
  void add_packet(Tag after, std::uint32_t item, std::uint8_t priority);
  /// Gives the time from clock() to `until` to packets.
  void occupy_until(Time until);

  /// When the link may next have output. It lies before the latest input if the link was not advanced that far.
  Time next_due() const;
  /// Gives all output up to `now`. `pass(item)` sends a packet from clock() on, calls occupy_until(), and returns false
  /// if further copies of that item remain. `tell(estimate)` passes an estimate on. Neither may add to the link.
  /// Returns next_due().
  template <class Pass, class Tell>
  Time serve(Time now, const Pass& pass, const Tell& tell) {
    for (;;) {
      const Time due = next_due();
      if (due > now) return due;

      if (due > clock_) advance(due);
      if (has_due_packet()) {
        const std::uint8_t priority = top_;
        if (pass(level(priority).turns.front().id)) pop_packet(priority);
      } else if (has_estimates()) {
        for (const Estimate& estimate : take_estimates()) tell(estimate);
      }
    }
  }

  /// Both remove what the function selects. The bodies need not be open. The owner must forget the tags of their pairs.
  void remove_bodies_if(const std::function<bool(BodyId id, std::uint32_t item)>& is_removed);
  void remove_packets_if(const std::function<bool(std::uint32_t item)>& is_removed);
  /// Lowers the tags of the bodies and packets that wait. The function returns the new one, and gets kNoBody for a
  /// packet.
  void retag(const std::function<Tag(Tag tag, BodyId body, std::uint32_t item)>& tag_of);
  /// The bodies that are paced or share.
  std::vector<ServedBody> served_bodies() const;
  /// The items of the packets that wait, in no particular order.
  std::vector<std::uint32_t> packets() const;
  /// The bodies that wait or are open.
  std::vector<BodyId> bodies() const;

  /// When a pair with this tag will have had its bytes if its share stays as it is, and how many it lacks at `now`.
  Time time_of(Tag tag, std::uint8_t priority) const;
  std::uint64_t bytes_until(Tag tag, std::uint8_t priority, Time now) const;
  /// The time that bodies have taken since the last call.
  Duration take_busy_time();
  Outlook outlook(Time until) const;

  /// Begins to load the fronts of the lists, which are all that a quiet link uses.
  void prefetch() const;

 private:
  __extension__ using Wide = unsigned __int128;
  /// Rates are multiples of the reference rate, with kRateBits binary places.
  static constexpr int kTagBits = 16, kRateBits = 32;
  static constexpr std::uint64_t kReference = std::uint64_t{1} << kRateBits;

  enum class State : std::uint8_t { free, waiting, sharing, paced, done };
  struct Body {
    Tag rest = 0;           ///< Its work when it was last placed.
    Tag end = 0;            ///< Its tag while it waits or shares, and a time without the pauses while it is paced.
    Tag unused_before = 0;  ///< The value of `unused_` when it was last paced.
    Time until{};
    Time told{};  ///< The `until` of its latest estimate.
    std::uint64_t rate = 0;
    std::uint32_t weight = 0;
    std::uint32_t open = 0;  ///< The copies whose last packets have not come.
    std::uint32_t item = 0;
    std::uint32_t version = 0;  ///< The entries of heaps with another version are void.
    std::uint32_t place = 0;    ///< Its index in `sharing`.
    std::uint32_t estimates = 0;
    std::uint8_t priority = 0;
    State state = State::free;
  };

  /// At this tag a packet is due, or a body begins or ends.
  struct Turn {
    /// This bit of `order` puts a packet behind the bodies that have its tag.
    static constexpr std::uint64_t kPacket = std::uint64_t{1} << 63;

    Tag tag;
    std::uint64_t order;
    std::uint32_t id;
    std::uint32_t version;

    bool is_packet() const { return order >= kPacket; }
    bool operator<(const Turn& other) const { return tag != other.tag ? tag > other.tag : order > other.order; }
  };

  /// An entry of a heap of paced bodies, which has the lowest key first.
  struct Mark {
    std::int64_t key;
    BodyId id;
    std::uint32_t version;

    bool operator<(const Mark& other) const { return key > other.key; }
  };

  struct Level {
    Tag virtual_time = 0;  ///< The work that a pair has had if it has always shared.
    Tag latest_packet = 0;
    std::uint64_t weight = 0;  ///< The total of the sharing bodies.
    std::uint32_t packets = 0;
    std::vector<Turn> turns;
    std::vector<BodyId> sharing;  ///< It is kept only for estimates, as is the next list.
    std::vector<BodyId> changed;

    std::uint32_t paced = 0;
    std::uint64_t reserved = 0;  ///< The total rate of the paced bodies.
    Duration paused{};           ///< The time that packets and higher priorities have taken from them.
    Tag owed = 0;                ///< The work that they have missed in it. Priority 0 holds nobody back, and has none.
    std::vector<Mark> paced_ends;
    std::vector<Mark> paced_rates;

    /// True if it stops the lower priorities only for what it is owed.
    bool is_holding() const { return owed > 0 && weight == 0; }
  };

  const Level& level(std::uint8_t priority) const { return priority == 0 ? lowest_ : higher_level(priority); }
  Level& level(std::uint8_t priority) { return priority == 0 ? lowest_ : higher_level(priority); }
  const Level& higher_level(std::uint8_t priority) const;
  Level& higher_level(std::uint8_t priority);
  std::uint8_t highest() const { return static_cast<std::uint8_t>(higher_.size()); }
  /// The rate that the paced bodies of this priority and of the higher ones leave.
  std::uint64_t spare(std::uint8_t priority) const {
    std::uint64_t rate = capacity_;
    for (; priority <= highest(); priority++) rate -= level(priority).reserved;
    return rate;
  }
  std::uint64_t spare() const { return spare(top_); }
  static Duration time_for(Tag work, std::uint64_t rate);
  Duration time_until(const Level& of, Tag tag) const;
  std::uint64_t bytes_of(Tag work) const;
  Duration time_to_turn() const;
  Duration time_to_paced_end() const;
  void spend(Duration step, bool reaches_turn);
  void pause(std::uint8_t priorities, Duration step);
  void note_busy(Tag work);
  std::uint64_t capacity_at(SerialisationRate rate) const;
  void follow_rate();

  bool has_due_packet() const {
    if (packets_left_ == 0) return false;
    const Level& top = level(top_);
    return top.packets > 0 && top.turns.front().tag <= top.virtual_time;
  }
  void pop_packet(std::uint8_t priority);
  void find_top();
  void settle();
  void settle(Level& of);

  void place_after(BodyId id, Tag after);
  void place(BodyId id);
  void share(BodyId id);
  void share_fastest();
  Tag paced_rest(const Body& body) const;
  void suspend(BodyId id);
  void make_up(Body& body, Tag most);
  void finish(BodyId id);
  void remove(BodyId id);
  void mark(std::vector<Mark>& heap, std::int64_t key, BodyId id);
  void note_change(BodyId id);

  bool has_share_changed() const;
  bool has_estimates() const {
    if (!gives_estimates_ || bodies_left_ == 0) return false;
    for (std::uint8_t priority = top_; priority <= highest(); priority++)
      if (!level(priority).changed.empty()) return true;
    return has_share_changed();
  }
  const std::vector<Estimate>& take_estimates();
  void estimate(BodyId id, std::vector<Estimate>& estimates);

  Time clock_{};
  std::uint32_t bodies_left_ = 0;
  std::uint32_t packets_left_ = 0;
  std::uint32_t paced_ = 0;
  std::uint8_t top_ = 0;  ///< The highest priority that stops those below it.
  bool gives_estimates_ = false;
  std::uint8_t told_top_ = 0;
  Level lowest_;
  std::vector<Level> higher_;

  std::uint64_t capacity_ = kReference;
  Time rate_changes_ = kNever;
  Tag unused_ = 0;  ///< The work that nobody has had while bodies were paced.
  Tag work_left_ = 0;
  Tag busy_ = 0;  ///< A time, with the binary places of a tag.
  std::uint64_t orders_ = 0;

  std::vector<Body> bodies_;
  std::vector<BodyId> free_;

  SerialisationRate reference_;
  LinkRate rate_{SerialisationRate::instant()};
  Duration offset_{};
  // The share that the latest round of estimates has assumed.
  std::uint64_t told_weight_ = 0;
  std::uint64_t told_spare_ = 0;
};

}  // namespace conclave
