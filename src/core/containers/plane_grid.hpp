// A spatial hash: finds the agents near a point without visiting the others.
#pragma once

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <vector>

#include "core/movement.hpp"

namespace conclave {

class PlaneGrid {
 public:
  /// Makes a grid for numbers below `size`. Queries are fastest for a radius of about `cell_side`, which must be at
  /// least 1e-6.
  PlaneGrid(std::size_t size, double cell_side) : side_(cell_side), cells_(size), buckets_(std::bit_ceil(2 * size)) {}

  /// Adds the number, or moves it.
  void put(std::uint32_t number, Point2 place) {
    const Cell cell{line_of(place.x), line_of(place.y)};
    if (cells_[number] == cell) return;
    std::erase(buckets_[bucket_of(cells_[number])], number);
    buckets_[bucket_of(cells_[number] = cell)].push_back(number);
  }

  /// Visits each number within the radius once, and some beyond it, in no particular order.
  template <class Visit>
  void each_near(Point2 centre, double radius, const Visit& visit) const {
    if (const double lines = 2 * radius / side_; lines * lines > static_cast<double>(cells_.size())) {
      for (std::uint32_t number = 0; number < cells_.size(); number++)
        if (cells_[number] != Cell()) visit(number);
      return;
    }

    const Cell first{line_of(centre.x - radius), line_of(centre.y - radius)};
    const Cell last{line_of(centre.x + radius), line_of(centre.y + radius)};
    for (Cell cell = first; cell.x <= last.x; cell.x++)
      for (cell.y = first.y; cell.y <= last.y; cell.y++)
        for (const std::uint32_t number : buckets_[bucket_of(cell)])
          if (cells_[number] == cell) visit(number);
  }

 private:
  /// The default cell belongs to the numbers that have no place.
  struct Cell {
    std::int64_t x = INT64_MIN, y = 0;
    bool operator==(const Cell&) const = default;
  };

  std::int64_t line_of(double coordinate) const { return static_cast<std::int64_t>(std::floor(coordinate / side_)); }
  std::size_t bucket_of(Cell cell) const { return (mix(cell.x) + cell.y) & (buckets_.size() - 1); }

  double side_;
  std::vector<Cell> cells_;  ///< the cell of each number
  std::vector<std::vector<std::uint32_t>> buckets_;
};

}  // namespace conclave
