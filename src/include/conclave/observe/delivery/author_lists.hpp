// A growing list of rows for each life of each author.
//
// Events come in the order of time, so with a thousand authors each would touch another list and miss the cache. The
// latest rows of all authors therefore share one buffer in the order of time, where those of the messages in flight are
// neighbours. They move to their authors' lists many at a time.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/packed_table.hpp"
#include "core/ids.hpp"

namespace conclave {

/// Positions count from 0. Old rows are packed if `Row` is trivially copyable and has no padding.
template <class Row>
class AuthorLists {
 public:
  std::uint64_t size(AgentId author, std::uint64_t life) const {
    if (index(author) >= heads_.size()) return 0;
    if (const Head& head = heads_[index(author)]; head.life == life) return head.size;
    const auto list = lists_[index(author)].find(life);
    return list == lists_[index(author)].end() ? 0 : list->second.size();
  }

  void push_back(AgentId author, std::uint64_t life, const Row& row) {
    if (index(author) >= heads_.size() || heads_[index(author)].life != life || heads_[index(author)].size == 0)
      open_list(author, life);
    Head& head = heads_[index(author)];
    if (buffer_.size() >= std::min(kBufferedMax, heads_.size() * kChainMax / 2)) flush_all();
    if (head.buffered == kChainMax) flush(author);

    buffer_.push_back({row, author, std::exchange(head.newest, static_cast<std::uint32_t>(buffer_.size()))});
    head.buffered++;
    head.size++;
  }

  /// Returns null if there is no such row. The pointer is valid until the next push_back().
  Row* find(AgentId author, std::uint64_t life, std::uint64_t position) {
    if (position >= size(author, life)) return nullptr;
    if (const auto at = buffer_position(author, life, position)) return &buffer_[*at].row;
    return lists_[index(author)].at(life).find(position);
  }
  /// Unlike find(), it leaves the row packed.
  std::optional<Row> get(AgentId author, std::uint64_t life, std::uint64_t position) const {
    if (position >= size(author, life)) return std::nullopt;
    if (const auto at = buffer_position(author, life, position)) return buffer_[*at].row;
    return lists_[index(author)].at(life).get(position);
  }

  /// Calls visit(author, life) for each list, in ascending order.
  template <class Visit>
  void each_list(const Visit& visit) const {
    for (std::uint32_t author = 0; author < lists_.size(); author++)
      for (const auto& [life, list] : lists_[author]) visit(agent(author), life);
  }
  /// Calls visit(position, row) for each row of one of those lists, in order.
  template <class Visit>
  void each_row(AgentId author, std::uint64_t life, const Visit& visit) const {
    lists_[index(author)].at(life).each(visit);
    if (const Head& head = heads_[index(author)]; head.life == life) each_buffered(head, visit);
  }

 private:
  static constexpr std::size_t kBufferedMax = 16384;
  /// An author has at most this many rows in the buffer, which bounds the search for one.
  static constexpr std::uint32_t kChainMax = 32;

  /// The part of PackedTable that a list needs, for rows that cannot be packed.
  class PlainList {
   public:
    std::uint64_t size() const { return rows_.size(); }
    void push_back(const Row& row) { rows_.push_back(row); }
    Row* find(std::uint64_t position) { return &rows_[position]; }
    const Row& get(std::uint64_t position) const { return rows_[position]; }
    template <class Visit>
    void each(const Visit& visit) const {
      for (std::uint64_t position = 0; position < rows_.size(); position++) visit(position, rows_[position]);
    }

   private:
    std::vector<Row> rows_;
  };
  using List = std::conditional_t<std::has_unique_object_representations_v<Row> && alignof(Row) <= 8, PackedTable<Row>,
                                  PlainList>;

  /// The state of the list that an author has last added to. Only that list has rows in the buffer.
  struct Head {
    std::uint64_t life = 0;
    std::uint64_t size = 0;      ///< This includes the rows in the buffer.
    std::uint32_t buffered = 0;  ///< This many rows at the end of the list are in the buffer.
    std::uint32_t newest = 0;    ///< The last of them has this position in the buffer.
  };
  struct BufferedRow {
    Row row;
    AgentId author;
    std::uint32_t previous;  ///< The author's previous row has this position in the buffer, if it is there.
  };

  void open_list(AgentId author, std::uint64_t life) {
    if (index(author) >= heads_.size()) {
      heads_.resize(index(author) + std::size_t{1});
      lists_.resize(heads_.size());
    }
    flush(author);
    heads_[index(author)] = {.life = life, .size = lists_[index(author)][life].size()};
  }

  /// Requires an existing row.
  std::optional<std::uint32_t> buffer_position(AgentId author, std::uint64_t life, std::uint64_t position) const {
    const Head& head = heads_[index(author)];
    if (head.life != life || head.size - position > head.buffered) return std::nullopt;
    std::uint32_t at = head.newest;
    while (++position < head.size) at = buffer_[at].previous;
    CONCLAVE_ASSERT(buffer_[at].author == author);
    return at;
  }

  template <class Visit>
  void each_buffered(const Head& head, const Visit& visit) const {
    std::array<std::uint32_t, kChainMax> chain{};
    for (std::uint32_t i = head.buffered, at = head.newest; i-- > 0; at = buffer_[at].previous) chain[i] = at;
    for (std::uint32_t i = 0; i < head.buffered; i++) visit(head.size - head.buffered + i, buffer_[chain[i]].row);
  }

  void flush(AgentId author) {
    Head& head = heads_[index(author)];
    if (head.buffered == 0) return;
    List& list = lists_[index(author)].at(head.life);
    each_buffered(head, [&](std::uint64_t, const Row& row) { list.push_back(row); });
    head.buffered = 0;
    CONCLAVE_ASSERT(list.size() == head.size);
  }
  void flush_all() {
    for (const BufferedRow& buffered : buffer_) flush(buffered.author);
    buffer_.clear();
  }

  std::vector<Head> heads_;                           ///< The index is the author.
  std::vector<std::map<std::uint64_t, List>> lists_;  ///< The index is the author, and the key is the life.
  std::vector<BufferedRow> buffer_;
};

}  // namespace conclave
