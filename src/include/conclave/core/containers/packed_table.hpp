// A table from numbers to small rows, for observers that must remember something about every unit of work of a long
// run. It loses nothing, and a row takes little more than the bits in which it differs from its neighbours.
//
// Rows are stored in pages of 64 consecutive keys. A page in use is a plain array. One that has not been used for a
// while is packed column by column: a line through its values, and each value's distance from it in as few bits as
// the page needs. So counters, regular times and constant fields take no bits at all.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <new>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

namespace conclave {

/// The untyped part of PackedTable. A row is a number of 64-bit columns.
class PackedRows {
 public:
  static constexpr std::size_t kPageRows = 64;
  struct Page {
    std::uint64_t present = 0;  ///< each bit says whether one row exists
    std::vector<std::byte> bytes;
    bool packed = false;
    bool used = true;  ///< the page has been used since the last sweep
  };

  explicit PackedRows(std::uint32_t columns) : columns_(columns) {}

  std::uint64_t size() const { return size_; }
  const std::map<std::uint64_t, Page>& pages() const { return pages_; }
  /// The row and whether it is new. A new one is all zeros.
  std::pair<std::byte*, bool> insert(std::uint64_t key);
  std::byte* find(std::uint64_t key);
  /// The place of the row if it exists and is in the page that was changed last, and otherwise null.
  [[gnu::always_inline]] std::byte* find_recent(std::uint64_t key, std::size_t row_bytes) const {
    const bool is_recent = key / kPageRows == recent_.number && (recent_.page->present >> key % kPageRows & 1) != 0;
    return is_recent ? recent_.rows + key % kPageRows * row_bytes : nullptr;
  }
  /// Copies the row to `out`; false if there is none.
  bool read(std::uint64_t key, std::byte* out) const;
  /// Copies each row of the page to its position in `out`, which has room for kPageRows.
  void read_page(const Page& page, std::byte* out) const;
  void pack_all();
  /// Returns the size of all pages, without the allocator's overhead.
  std::size_t stored_bytes() const;

 private:
  /// A plain page that is marked as used. Copies of a table start without one.
  struct RecentPage {
    RecentPage() = default;
    RecentPage(const RecentPage&) noexcept {}
    RecentPage& operator=(const RecentPage&) noexcept {
      number = UINT64_MAX;
      return *this;
    }

    std::uint64_t number = UINT64_MAX;
    Page* page = nullptr;
    std::byte* rows = nullptr;
  };

  std::size_t row_bytes() const { return std::size_t{8} * columns_; }
  const Page* page_at(std::uint64_t number) const;
  std::byte* use(std::uint64_t number, Page& page);
  void pack(Page& page) const;
  void unpack(std::uint64_t number, Page& page);
  void sweep();

  std::map<std::uint64_t, Page> pages_;
  std::vector<std::uint64_t> plain_;  ///< the pages that are not packed
  RecentPage recent_;
  std::uint64_t size_ = 0;
  std::uint32_t columns_;
  /// The number of new pages between two sweeps. It grows while packed pages are needed again.
  std::uint32_t sweep_every_ = 1;
  std::uint32_t created_ = 0, unpacked_ = 0;  ///< the pages created and unpacked since the last sweep
};

/// A row packs best if each of its varying fields fills 64 bits, and if it has no padding. Pointers to rows stay valid
/// until the next insertion or pack().
template <class Row>
class PackedTable {
  static_assert(std::is_trivially_copyable_v<Row> && alignof(Row) <= 8);

 public:
  std::uint64_t size() const { return rows_.size(); }
  bool empty() const { return size() == 0; }

  /// Keeps an existing row. Returns the row with this key, and whether it is new.
  [[gnu::always_inline]] std::pair<Row*, bool> insert(std::uint64_t key, const Row& row) {
    if (std::byte* const known = rows_.find_recent(key, kRowBytes)) return {typed(known), false};
    const auto [bytes, fresh] = rows_.insert(key);
    if (fresh) std::memcpy(bytes, &row, sizeof row);
    return {typed(bytes), fresh};
  }
  /// Requires that the keys so far are 0 to size() - 1.
  void push_back(const Row& row) { insert(size(), row); }
  /// Returns a row that may be changed, and unpacks its page for that. Returns null if there is no such row.
  [[gnu::always_inline]] Row* find(std::uint64_t key) {
    if (std::byte* const known = rows_.find_recent(key, kRowBytes)) return typed(known);
    std::byte* const bytes = rows_.find(key);
    return bytes ? typed(bytes) : nullptr;
  }
  /// Returns a copy of the row, and leaves its page packed.
  std::optional<Row> get(std::uint64_t key) const {
    if (std::byte* const known = rows_.find_recent(key, kRowBytes)) return *typed(known);
    alignas(8) std::array<std::byte, kRowBytes> bytes;
    if (!rows_.read(key, bytes.data())) return std::nullopt;
    return *typed(bytes.data());
  }
  /// The first key from `first` to `last` whose row fails the test, or `last`. Requires a row for each of these keys
  /// but `last`, and that those that pass come first.
  template <class Test>
  std::uint64_t partition_point(std::uint64_t first, std::uint64_t last, const Test& passes) const {
    while (first < last) {
      const std::uint64_t middle = first + (last - first) / 2;
      if (passes(*get(middle))) {
        first = middle + 1;
      } else {
        last = middle;
      }
    }
    return first;
  }
  /// Calls visit(key, row) in ascending order of the keys.
  template <class Visit>
  void each(Visit&& visit) const {
    alignas(8) std::array<std::byte, kRowBytes * PackedRows::kPageRows> bytes;
    for (const auto& [number, page] : rows_.pages()) {
      rows_.read_page(page, bytes.data());
      for (std::uint64_t left = page.present; left != 0; left &= left - 1) {
        const auto at = static_cast<std::size_t>(std::countr_zero(left));
        visit(number * PackedRows::kPageRows + at, std::as_const(*typed(bytes.data() + at * kRowBytes)));
      }
    }
  }
  /// Packs all pages now, for a table that is complete.
  void pack() { rows_.pack_all(); }
  std::size_t stored_bytes() const { return rows_.stored_bytes(); }

 private:
  static constexpr std::uint32_t kColumns = (sizeof(Row) + 7) / 8;
  static constexpr std::size_t kRowBytes = std::size_t{8} * kColumns;
  static Row* typed(std::byte* bytes) { return std::launder(reinterpret_cast<Row*>(bytes)); }

  PackedRows rows_{kColumns};
};

}  // namespace conclave
